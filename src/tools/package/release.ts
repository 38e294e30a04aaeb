import { VERSION } from "../../core/version.ts";
import { currentCommit, git } from "../build/checkout.ts";

/** Package metadata. */
export interface Release {
  readonly version: string;
  readonly commit: string;
  /** As in a Debian changelog (RFC 5322). */
  readonly date: string;
  /** The same in seconds, as in SOURCE_DATE_EPOCH (https://reproducible-builds.org/specs/source-date-epoch/). */
  readonly epoch: number;
  readonly maintainer: string;
  /** Compressed little, for tests. */
  readonly isQuick: boolean;
}

/** An untagged commit gets the number of commits as a suffix, so that a later one is an upgrade. */
export function currentRelease(isQuick: boolean, willBeTagged = false): Release {
  const commit = currentCommit();
  const count = git("rev-list", "--count", "HEAD");
  const isTagged = willBeTagged || git("describe", "--exact-match", "--tags") !== undefined;
  const { DEBFULLNAME: name = "paceline", DEBEMAIL: email = "root@localhost" } = process.env;
  const epoch = Number(
    process.env["SOURCE_DATE_EPOCH"] ||
      (git("log", "-1", "--format=%ct") ?? Math.floor(Date.now() / 1000)),
  );
  return {
    version: count === undefined || isTagged ? VERSION : `${VERSION}+${count}.g${commit}`,
    commit: commit ?? `release ${VERSION}`,
    date: new Date(epoch * 1000).toUTCString().replace("GMT", "+0000"),
    epoch,
    maintainer: `${name} <${email}>`,
    isQuick,
  };
}
