/** Builds `src` into `dist`; with `--tests`, also the programs in `test` into `dist-test`. */
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { ASSETS, PROGRAMS } from "../../io/package-files.ts";
import { currentCommit, ROOT } from "./checkout.ts";
import { bundleDaemon, FORMER_MODULES, precompileDaemon } from "./daemon-bundle.ts";
import { bundleDrivers } from "./driver-bundles.ts";
import { thirdPartyLicenses } from "./licenses.ts";
import { writeModuleList } from "./module-list.ts";
import { transpile } from "./transpile.ts";

const { values } = parseArgs({ options: { tests: { type: "boolean" } } });
const define = { BUILD_COMMIT: JSON.stringify(currentCommit() ?? null) };

process.chdir(ROOT);
rmSync("dist", { recursive: true, force: true });
await transpile("src", "dist", define);
await bundleDaemon(define);
await bundleDrivers();
precompileDaemon(process.execPath, ROOT);
for (const name of ASSETS) cpSync(name.replace(/^dist/, "src"), name, { recursive: true });
await writeModuleList([...PROGRAMS, ...FORMER_MODULES]);
writeFileSync("dist/THIRD-PARTY-LICENSES", thirdPartyLicenses());
if (values.tests === true) {
  rmSync("dist-test", { recursive: true, force: true });
  await transpile("test", "dist-test");
}
