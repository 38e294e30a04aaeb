import { execFileSync } from "node:child_process";
import type { Lab } from "../../src/tools/lab/lab.ts";

/** Gives each node a certificate for its address, the authority's certificate, and that of a stranger. */
export function issueCertificates(
  lab: Lab,
  directory: string,
  authorityFile: string,
  owner: string,
): void {
  const key = `${lab.directory}/ca.key`;
  const authority = `${lab.directory}/ca.crt`;
  const create = (name: string, ...options: string[]) => {
    const curve = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1"];
    execFileSync(
      "openssl",
      ["req", "-x509", "-nodes", ...curve, "-subj", `/CN=${name}`, ...options],
      { stdio: "pipe" },
    );
  };
  create("authority", "-keyout", key, "-out", authority);
  for (const node of lab.nodes) {
    const place = node.host!.pathOf(directory);
    const address = ["-addext", `subjectAltName=IP:10.77.0.${node.index}`];
    create(
      node.name,
      "-CA",
      authority,
      "-CAkey",
      key,
      ...address,
      "-keyout",
      `${place}/node.key`,
      "-out",
      `${place}/node.crt`,
    );
    create("stranger", "-keyout", `${place}/stranger.key`, "-out", `${place}/stranger.crt`);
    execFileSync("cp", [authority, `${place}/${authorityFile}`]);
    execFileSync("chown", ["-R", `${owner}:`, place]);
  }
}
