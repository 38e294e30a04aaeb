import type { WallTime } from "../../core/units.ts";

export interface ArchivedFile {
  /** At most 100 bytes. */
  readonly path: string;
  readonly text: string;
}

const BLOCK = 512;

/**
 * Text files as a tar archive that any tar reads: POSIX.1-2017, pax, "ustar Interchange Format". Each is
 * readable by its owner alone.
 */
export function tarArchive(files: readonly ArchivedFile[], at: WallTime): Buffer {
  const blocks = files.flatMap(({ path, text }) => {
    const content = Buffer.from(text);
    const padding = Buffer.alloc((BLOCK - (content.length % BLOCK)) % BLOCK);
    return [header(path, content.length, at), content, padding];
  });
  // Two empty blocks are the end.
  return Buffer.concat([...blocks, Buffer.alloc(2 * BLOCK)]);
}

function header(path: string, size: number, at: WallTime): Buffer {
  const block = Buffer.alloc(BLOCK);
  const octal = (value: number, offset: number, length: number): void => {
    block.write(value.toString(8).padStart(length - 1, "0"), offset, length - 1, "latin1");
  };
  block.write(path, 0, 100);
  octal(0o600, 100, 8);
  octal(0, 108, 8);
  octal(0, 116, 8);
  octal(size, 124, 12);
  octal(Math.floor(at / 1_000), 136, 12);
  // The checksum is computed with its own field set to spaces.
  block.fill(" ", 148, 156);
  block.write("0", 156);
  block.write("ustar\u000000", 257, "latin1");
  const sum = block.reduce((total, byte) => total + byte, 0);
  block.write(`${sum.toString(8).padStart(6, "0")}\u0000 `, 148, 8, "latin1");
  return block;
}
