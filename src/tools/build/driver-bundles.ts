import { build } from "esbuild";
import { ROOT } from "./checkout.ts";
import { COMMON_OPTIONS } from "./transpile.ts";

/** A driver is one file, so that it starts quickly and can tell when an upgrade has replaced it. */
export async function bundleDrivers(): Promise<void> {
  await build({
    ...COMMON_OPTIONS,
    absWorkingDir: ROOT,
    entryPoints: {
      "mysql-driver": "src/drivers/mysql/main.ts",
      "postgresql-driver": "src/drivers/postgresql/main.ts",
      "redis-driver": "src/drivers/redis/main.ts",
    },
    bundle: true,
    // Drivers never load these.
    external: ["execa", "pg-native", "pg-cloudflare"],
    outdir: "dist/bundle",
    outExtension: { ".js": ".cjs" },
    format: "cjs",
  });
}
