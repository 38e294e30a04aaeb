/**
 * The prerequisites that the machine of a release may lack, by their names in the tests, each with the reason.
 * A test that is skipped for any other reason fails the release.
 */
export const ALLOWED_SKIPS: Readonly<Record<string, string>> = {
  "a user other than root":
    "The release runs as root. CI also runs these tests as an ordinary user, on its minimal system.",
  "a host without systemd": "The test is about such a host. CI also runs it on its minimal system.",
  "ipvsadm and a kernel with ip_vs":
    "The host's kernel may lack that module. `machines/ipvs-suite` runs the same file in a guest.",
  "CAP_SYS_RESOURCE, which containers often lack":
    "Without that capability, no process can lower its OOM score.",
  "the freezer of cgroup v1": "Current systems mount only cgroup v2, whose freezer is tested.",
};
