import { VERSION } from "../../core/version.ts";
import { currentCommit, git } from "../build/checkout.ts";

/** Package metadata. */
export interface Release {
  readonly version: string;
  readonly commit: string;
  /** As in a Debian changelog (RFC 5322). */
  readonly date: string;
  readonly maintainer: string;
  /** Compressed little, for tests. */
  readonly isQuick: boolean;
}

/** An untagged commit gets the number of commits as a suffix, so that a later one is an upgrade. */
export function currentRelease(isQuick: boolean): Release {
  const commit = currentCommit();
  const count = git("rev-list", "--count", "HEAD");
  const isTagged = git("describe", "--exact-match", "--tags") !== undefined;
  const { DEBFULLNAME: name = "paceline", DEBEMAIL: email = "root@localhost" } = process.env;
  return {
    version: count === undefined || isTagged ? VERSION : `${VERSION}+${count}.g${commit}`,
    commit: commit ?? `release ${VERSION}`,
    date: git("log", "-1", "--format=%cD") ?? new Date().toUTCString().replace("GMT", "+0000"),
    maintainer: `${name} <${email}>`,
    isQuick,
  };
}
