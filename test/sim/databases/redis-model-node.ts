import { BLANK } from "../../../src/replication/database-record.ts";
import type { RedisSteps } from "../../../src/replication/redis/redis-steps.ts";
import type { RedisModelCluster } from "./redis-model-cluster.ts";
import { type Data, RedisModel, without } from "./redis-model-server.ts";

interface Disk {
  data: Data;
  /** The append-only file is not the empty one that Redis creates. */
  isUsed: boolean;
  /** Changes with the append-only file. */
  checksum: number;
  note: string;
  divergence: string;
  changedAt?: number;
  sighting?: string;
  /** The history of a snapshot that is newer than the note and the sighting. */
  saved?: string | undefined;
}

/** A machine with its disk, and the steps of a driver on it. */
export class RedisModelNode {
  readonly name: string;
  readonly marks = new Map<string, string>();
  readonly steps: RedisSteps;
  attributes: Record<string, string> = {};
  disk: Disk = { data: undefined, isUsed: false, checksum: 0, note: "", divergence: "" };
  server: RedisModel | undefined;
  isOn = true;
  resumesAt = 0;
  readonly #cluster: RedisModelCluster;

  constructor(name: string, cluster: RedisModelCluster) {
    this.name = name;
    this.#cluster = cluster;
    this.steps = { ...this.#commonSteps(), ...this.#serverSteps(), ...this.#fileSteps() };
  }

  /** Brings the append-only file up to date. */
  flush(): void {
    const { server, disk } = this;
    if (server === undefined || server.data === disk.data) return;
    Object.assign(disk, { data: server.data, isUsed: true, checksum: disk.checksum + 1 });
    disk.changedAt = disk.checksum;
  }

  /** Without `appendfsync always`, the latest writes are lost. */
  crash(): void {
    this.flush();
    if (this.server !== undefined && !this.#cluster.syncsAlways) {
      this.disk.data = without(this.disk.data, this.#cluster.random.below(20));
      this.disk.checksum++;
    }
    this.#end();
  }

  save(): void {
    this.disk.saved = this.server?.offset && this.server.hasBacklog ? this.server.history : BLANK;
  }

  /** As `stop` in agents/redis. */
  stop(): void {
    const { server, disk } = this;
    this.flush();
    if (server?.replicaOf(undefined)) {
      let [runs = "", history, offset, files] = disk.note.split(" ");
      const fingerprint = `${disk.checksum}x${server.data?.keys ?? 0}`;
      if (!runs.startsWith(server.run))
        [runs, offset] =
          files === fingerprint ? [`${server.run},${runs}`, offset] : [server.run, "-"];
      if (server.hasBacklog && !this.marks.has("unrecorded"))
        [history, offset] = [server.history, String(server.offset)];
      if (offset !== "-") disk.note = [runs, history, offset, fingerprint].join(" ");
    }
    this.#end();
  }

  loseAppendFile(): void {
    Object.assign(this.disk, { data: undefined, isUsed: false, checksum: this.disk.checksum + 1 });
  }

  #end(): void {
    this.server?.exit();
    this.server = undefined;
    this.marks.clear();
    this.attributes = {};
  }

  #commonSteps() {
    const cluster = this.#cluster;
    return {
      record: (request) => cluster.record(this.name, request),
      publish: (attributes) => Object.assign(this.attributes, attributes),
      now: () => cluster.now,
      pause: (ms) => {
        this.resumesAt = cluster.now + ms;
      },
      randomHex: () => cluster.newId(),
      recall: (mark) => this.marks.get(mark),
      remember: (mark, value = "") => this.marks.set(mark, value),
      forget: (...marks) => marks.map((each) => this.marks.delete(each)),
      hasLasted: (timer, ms) => {
        if (!this.marks.has(timer)) this.marks.set(timer, String(cluster.now));
        return cluster.now - Number(this.marks.get(timer)) >= ms;
      },
    } satisfies Partial<RedisSteps>;
  }

  #serverSteps() {
    const cluster = this.#cluster;
    const act = (work: (server: RedisModel) => unknown): boolean =>
      this.server !== undefined && work(this.server) !== false;
    return {
      observe: () => this.server?.describe(cluster.syncsAlways) ?? { state: "down" },
      launch: () => {
        this.server ??= new RedisModel(this.disk.data, () => cluster.newId());
      },
      exitReason: () => undefined,
      abandon: () => this.#end(),
      detach: (user) => act((server) => server.replicaOf(undefined, user)),
      attach: (host, user) => act((server) => server.replicaOf(host, user)),
      offsetOn: (host) => cluster.reach(this.name, host)?.offset,
      findPassword: (host) => cluster.reach(this.name, host) !== undefined,
      leaveHistory: () => act((server) => server.promote() && server.replicaOf(undefined)),
      restoreSettings: () => true,
      inspectSetup: () => ({ isAdopted: true, obstacles: [] }),
      findObstacles: () => [],
      fullDirectory: () => undefined,
      sizeBacklog: () => undefined,
      serviceAddress: () => undefined,
      closePorts: () => undefined,
      openPorts: () => true,
      promote: () =>
        act((server) => server.promote() && Object.assign(server, { hasBacklog: true })),
      grant: (users) => act((server) => users.map((each) => server.users.add(each))),
      revoke: (users) => act((server) => server.revoke(users)),
      pauseWrites: () => act((server) => Object.assign(server, { isPaused: true })),
      stepDown: () =>
        act(
          (server) =>
            server.replicaOf(undefined) && Object.assign(server, { isPaused: false, waiting: [] }),
        ),
    } satisfies Partial<RedisSteps>;
  }

  #fileSteps() {
    return {
      readNotes: () => new Map([["db", this.disk.note]]),
      adoptNote: () => undefined,
      writeNote: (note) => Boolean(Object.assign(this.disk, { note, saved: undefined })),
      checksumOf: (kind) => (kind === "aof" ? String(this.disk.checksum) : "none"),
      hasUsedAppendFile: () => this.disk.isUsed,
      readDivergence: () => this.disk.divergence,
      writeDivergence: (divergence) => Boolean(Object.assign(this.disk, { divergence })),
      findSnapshot: () => undefined,
      readSighting: () => this.disk.sighting ?? "",
      writeSighting: (sighting) =>
        Boolean(Object.assign(this.disk, { sighting, saved: undefined })),
      appendFileChangedAt: () => this.disk.changedAt ?? 0,
      historySavedUnseen: () => this.disk.saved,
    } satisfies Partial<RedisSteps>;
  }
}
