import { constants } from "node:fs";
import { type FileHandle, open, realpath, rm, statfs, writeFile } from "node:fs/promises";
import { dirname } from "node:path";

/** A multiple of every disk's sector size. */
export const SLOT_BYTES = 4_096;

export const SLOT_COUNT = 256;

const AREA_BYTES = SLOT_BYTES * SLOT_COUNT;

/** The first bytes of a disk that `sbd create` has initialized (`sbd_magic` in its source). */
const SBD_MAGIC = Buffer.from("SBD_SBD_");

/** Node.js aligns buffers to 16 bytes; direct I/O needs 512 or more. */
const ALIGNMENT_STEP = 16;

/**
 * Divides the first megabyte of a block device or shared file into slots. Bypasses the page cache
 * if the file system allows it, because hosts must see each other's writes immediately.
 */
export class SharedSlots {
  readonly #path: string;
  readonly #file: FileHandle;
  /** A buffer that is aligned for the device; used by one operation at a time. */
  readonly #area: Buffer;
  readonly isDirect: boolean;

  private constructor(path: string, file: FileHandle, area: Buffer, isDirect: boolean) {
    this.#path = path;
    this.#file = file;
    this.#area = area;
    this.isDirect = isDirect;
  }

  /**
   * Opens the device or file, or rejects. A short file is extended, and a missing one is created if
   * the file system is shared.
   */
  static async open(path: string): Promise<SharedSlots> {
    await prepare(path);
    return await SharedSlots.#openAsItIs(path);
  }

  /** Zeroes all slots of a disk that has an SBD header. Rejects for any other disk. */
  static async wipeSbd(path: string): Promise<void> {
    const slots = await SharedSlots.#openAsItIs(path);
    try {
      // Read past the cache: another node may have wiped it, and the tie-breaker may be in use.
      await slots.#file.read(slots.#area, 0, SLOT_BYTES, 0);
      if (!isSbd(slots.#area)) throw new Error("it has no SBD header");
      // The header goes last: it keeps the daemons out, and lets an interrupted wipe be repeated.
      const rest = slots.#area.subarray(SLOT_BYTES).fill(0);
      const { bytesWritten } = await slots.#file.write(rest, 0, rest.length, SLOT_BYTES);
      if (bytesWritten !== rest.length) throw new Error(`only ${bytesWritten} bytes were written`);
      await slots.write(0, new Uint8Array());
    } finally {
      await slots.close();
    }
  }

  static async #openAsItIs(path: string): Promise<SharedSlots> {
    const memory = Buffer.from(new ArrayBuffer(AREA_BYTES + SLOT_BYTES));
    const direct = await openDirect(path, memory);
    if (direct !== undefined) return new SharedSlots(path, direct.file, direct.area, true);
    // Node.js ends the process if it collects an open file handle, and fstat can fail on NFS.
    await using onFailure = new AsyncDisposableStack();
    const file = onFailure.use(await open(path, constants.O_RDWR | constants.O_DSYNC));
    if (!(await file.stat()).isFile()) throw new Error(`${path} does not allow direct access`);
    onFailure.move();
    return new SharedSlots(path, file, memory.subarray(0, AREA_BYTES), false);
  }

  /** All slots, valid until the next call. Rejects for an SBD disk; callers read before they write. */
  async readAll(): Promise<readonly Uint8Array[]> {
    const { bytesRead } = await this.#file.read(this.#area, 0, AREA_BYTES, 0);
    if (isSbd(this.#area)) throw sbdRefusal(this.#path);
    if (bytesRead !== AREA_BYTES) throw new Error(`only ${bytesRead} bytes could be read`);
    return Array.from({ length: SLOT_COUNT }, (_, index) => {
      return this.#area.subarray(index * SLOT_BYTES, (index + 1) * SLOT_BYTES);
    });
  }

  /** Durable when it resolves. */
  async write(index: number, bytes: Uint8Array): Promise<void> {
    if (bytes.length > SLOT_BYTES) throw new Error(`${bytes.length} bytes do not fit in a slot`);
    const slot = this.#area.subarray(index * SLOT_BYTES, (index + 1) * SLOT_BYTES);
    slot.fill(0);
    slot.set(bytes);
    const { bytesWritten } = await this.#file.write(slot, 0, SLOT_BYTES, index * SLOT_BYTES);
    if (bytesWritten !== SLOT_BYTES) throw new Error(`only ${bytesWritten} bytes were written`);
  }

  async close(): Promise<void> {
    await this.#file.close();
  }
}

/** Reads the start of a disk or file, and changes nothing. */
export async function hasSbdHeader(path: string): Promise<boolean> {
  await using file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  return isSbd((await file.read(Buffer.alloc(SBD_MAGIC.length), 0, SBD_MAGIC.length, 0)).buffer);
}

function isSbd(start: Buffer): boolean {
  return start.subarray(0, SBD_MAGIC.length).equals(SBD_MAGIC);
}

function sbdRefusal(path: string): Error {
  return new Error(
    `${path} has an SBD header and is not written to; when sbd has stopped on all nodes: paceline fence wipe-sbd ${path}`,
  );
}

async function prepare(path: string): Promise<void> {
  await using file = await openOrCreate(path);
  const stats = await file.stat();
  if (stats.isFile()) {
    if (DEVICES.test(await realpath(path))) {
      throw new Error(`${path} is a plain file, but should be a device: remove it`);
    }
    if (await hasSbdHeader(path)) throw sbdRefusal(path);
    // Never shrink the file: another node may be using it.
    if (stats.size < AREA_BYTES) await file.truncate(AREA_BYTES);
  } else if (!stats.isBlockDevice())
    throw new Error(`${path} is neither a file nor a block device`);
}

/** A regular file here was created by mistake while the device was missing, and is not shared. */
const DEVICES = /^\/dev\/(?!shm\/)/;

/**
 * File systems of one machine, by the magic numbers of include/uapi/linux/magic.h, and of
 * fs/f2fs/f2fs.h and OpenZFS (ZFS_SUPER_MAGIC). /dev is a tmpfs.
 */
const LOCAL_FILE_SYSTEMS: ReadonlySet<number> = new Set([
  0xef53, // ext2, ext3, ext4
  0x58465342, // xfs
  0x9123683e, // btrfs
  0x01021994, // tmpfs
  0x858458f6, // ramfs
  0x794c7630, // overlayfs
  0xf2f52010, // f2fs
  0x2fc12fc1, // zfs
]);

/**
 * If the device is missing or the shared file system is not mounted, the path is on a local disk.
 * Creating the file there would let each side of a split win with its own copy.
 */
async function openOrCreate(path: string): Promise<FileHandle> {
  try {
    const isLocal = LOCAL_FILE_SYSTEMS.has((await statfs(dirname(path))).type);
    return await open(path, constants.O_RDWR | (isLocal ? 0 : constants.O_CREAT), 0o600);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    throw new Error(
      `${path} is missing: its device does not exist, or its file system is not mounted`,
    );
  }
}

async function openDirect(
  path: string,
  memory: Buffer,
): Promise<{ readonly file: FileHandle; readonly area: Buffer } | undefined> {
  const flags = constants.O_RDWR | constants.O_DIRECT | constants.O_DSYNC;
  let file: FileHandle;
  try {
    file = await open(path, flags);
  } catch {
    return undefined;
  }
  let offset: number | undefined;
  try {
    offset = (await file.stat()).isFile()
      ? await alignmentBeside(path, memory)
      : await alignmentFor(file, memory);
  } finally {
    if (offset === undefined) await file.close();
  }
  if (offset === undefined) return undefined;
  return { file, area: memory.subarray(offset, offset + AREA_BYTES) };
}

/**
 * Tests the alignment on a scratch file, because the real file may be sparse and reading a hole
 * does not check alignment.
 */
async function alignmentBeside(path: string, memory: Buffer): Promise<number | undefined> {
  const scratch = `${path}.${process.pid}-${process.hrtime.bigint()}`;
  try {
    await writeFile(scratch, Buffer.alloc(SLOT_BYTES, 1), { flag: "wx", mode: 0o600, flush: true });
    await using file = await open(scratch, constants.O_RDONLY | constants.O_DIRECT);
    return await alignmentFor(file, memory);
  } finally {
    await rm(scratch, { force: true });
  }
}

/** Finds an aligned offset by trial. A buffer's address cannot be queried, but it does not change. */
async function alignmentFor(file: FileHandle, memory: Buffer): Promise<number | undefined> {
  for (let offset = 0; offset < SLOT_BYTES; offset += ALIGNMENT_STEP) {
    try {
      const { bytesRead } = await file.read(memory, offset, SLOT_BYTES, 0);
      if (bytesRead === SLOT_BYTES) return offset;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EINVAL") throw error;
    }
  }
  return undefined;
}
