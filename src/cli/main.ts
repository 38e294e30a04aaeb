#!/usr/bin/env -S node --max-semi-space-size=2
/**
 * The entry point of `paceline` checks the Node.js version before it loads anything else. It has no
 * import statement, so Node.js 10 and later can parse it as a script or as a module.
 */
{
  const { node } = process.versions;
  if (Number.parseInt(node, 10) >= 26) void import("./start-cli.ts");
  else {
    const found = `this is ${node} (${process.execPath})`;
    process.stderr.write(`paceline needs Node.js 26 or later, ${found}\n`);
    process.exit(100);
  }
}
