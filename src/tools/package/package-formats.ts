export const FORMATS = ["deb", "rpm", "tar", "oci"] as const;
export type Format = (typeof FORMATS)[number];

/** The program that each format needs, and where to get it. */
export const FORMAT_TOOLS: Readonly<Record<Format, { program: string; source: string }>> = {
  deb: { program: "dpkg-deb", source: "dpkg" },
  rpm: { program: "rpmbuild", source: "rpm (Debian) or rpm-build (RHEL, SUSE)" },
  tar: { program: "xz", source: "xz-utils (Debian) or xz (RHEL, SUSE)" },
  oci: { program: "mmdebstrap", source: "mmdebstrap" },
};

/** The xz preset of all formats. The default, 6, takes several times as long. */
export const XZ_LEVEL = 2;

/** The format that a distribution installs, from the text of its os-release(5). */
export function nativeFormat(osRelease: string): Format {
  const ids = osRelease.match(/^ID(_LIKE)?=.*$/gm)?.join(" ") ?? "";
  if (/\b(debian|ubuntu)\b/.test(ids)) return "deb";
  return /\b(rhel|fedora|centos|suse|sles)\b/.test(ids) ? "rpm" : "tar";
}
