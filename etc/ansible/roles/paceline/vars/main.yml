paceline_retries: "{{ paceline_timeout | int // 2 + 1 }}"
paceline_format: "{{ paceline_package | splitext | last }}"
paceline_upload: /var/cache/paceline{{ paceline_format }}
paceline_commands:
  .deb:
    offered: [dpkg-deb, --show, "--showformat=${Version} installed", "{{ paceline_upload }}"]
    installed: [dpkg-query, --show, "--showformat=${Version} ${db:Status-Status}", paceline]
  .rpm:
    offered: [rpm, --query, --package, "{{ paceline_upload }}"]
    installed: [rpm, --query, paceline]
paceline_installers:
  apt: [apt-get, install, --yes, -o, "Dpkg::Options::=--force-confold"]
  dnf: [dnf, install, --assumeyes]
  # Like dnf, accept a local file without a signature, and an older version.
  zypper: [zypper, --non-interactive, install, --allow-unsigned-rpm, --oldpackage]
paceline_installer: "{{ 'apt' if paceline_format == '.deb' else 'zypper' if paceline_zypper.stat.exists else 'dnf' }}"
