/**
 * The directory that contains `dist`, `agents` and `etc`. This module must stay two levels below it,
 * like the bundles in `dist/bundle`, where `import.meta.url` is the URL of the bundle.
 */
export const PACKAGE_ROOT = new URL("../../", import.meta.url);
