paceline_retries: "{{ paceline_timeout | int // 2 + 1 }}"
paceline_format: "{{ paceline_package | splitext | last }}"
paceline_upload: /var/cache/paceline{{ paceline_format }}
paceline_commands:
  .deb:
    offered: [dpkg-deb, --show, "--showformat=${Version} installed", "{{ paceline_upload }}"]
    installed: [dpkg-query, --show, "--showformat=${Version} ${db:Status-Status}", paceline]
    install: [apt-get, install, --yes, -o, "Dpkg::Options::=--force-confold", "{{ paceline_upload }}"]
  .rpm:
    offered: [rpm, --query, --package, "{{ paceline_upload }}"]
    installed: [rpm, --query, paceline]
    install: [dnf, install, --assumeyes, "{{ paceline_upload }}"]
