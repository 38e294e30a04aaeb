/** Defined by the build. Absent when tests import the source. */
declare const BUILD_COMMIT: string | null | undefined;

/** The release. A test keeps it equal to the version in package.json. */
export const VERSION = "0.5.0";

export const COMMIT: string = typeof BUILD_COMMIT === "string" ? BUILD_COMMIT : "unknown commit";

/** The output of `--version`, for example `0.5.0 (1a2b3c4d)`. */
export const VERSION_WITH_COMMIT: string = `${VERSION} (${COMMIT})`;
