import { basename } from "node:path";
import { execa } from "execa";
import { shellWord } from "../../../src/core/shell-word.ts";
import {
  type Answers,
  type Room,
  type RoomMachine,
  typeOnTerminal,
} from "../../acceptance/room.ts";
import { Guest } from "./guest.ts";
import { eventually, type GuestImage, MachineLab } from "./machine-lab.ts";

/** Two guests for the acceptance test. */
export class GuestRoom implements Room {
  readonly bridge = "br77";
  readonly subnet = "10.77.0.";
  readonly isBare = false;
  /** Under emulation, heartbeats at the default rate take most of the processor. */
  readonly settings = "messaging: { advert-interval: 1s }\n";
  readonly eventually = eventually;
  readonly lab: MachineLab;
  readonly guests: readonly Guest[];
  readonly machines: readonly RoomMachine[];

  constructor(image: GuestImage) {
    this.lab = new MachineLab(image);
    this.guests = [1, 2].map((number) => new Guest(this.lab, number));
    this.machines = this.guests.map((guest) => new GuestMachine(this, guest));
  }

  get switch(): string {
    return this.lab.namespace;
  }

  close(): void {
    this.lab.close();
  }
}

class GuestMachine implements RoomMachine {
  readonly name: string;
  readonly powerCut: string;
  readonly #room: GuestRoom;
  readonly #guest: Guest;

  constructor(room: GuestRoom, guest: Guest) {
    this.#room = room;
    this.#guest = guest;
    this.name = guest.name;
    this.powerCut = guest.powerCut;
  }

  async powerOn(): Promise<void> {
    this.#guest.powerOn();
    await this.#guest.waitUntilUp();
  }

  /** The files of a command must survive a later power cut. */
  async shell(line: string): Promise<string> {
    const command = this.#guest.sshCommand(`bash -ec ${shellWord(line)} && sync`);
    const options = { stdin: "ignore", stripFinalNewline: false } as const;
    return (await execa("ip", command.slice(1), options)).stdout;
  }

  async type(line: string, answers: Answers): Promise<string> {
    const remote = `TERM=dumb bash -ec ${shellWord(line)} && sync`;
    return await typeOnTerminal(this.#guest.sshCommand("-t", remote), answers);
  }

  async receive(file: string): Promise<void> {
    const command = this.#guest.sshCommand(`cat >${shellWord(basename(file))}`);
    await execa("ip", command.slice(1), { inputFile: file });
  }

  setCable(isPlugged: boolean): void {
    const port = isPlugged ? `master ${this.#room.bridge}` : "nomaster";
    this.#room.lab.ip(`link set ${this.name}eth0 ${port}`);
  }

  async hasAddress(): Promise<boolean> {
    return (await this.#guest.sh("ip -o address")).includes(` ${this.#room.subnet}100/`);
  }

  /** Takes the port from the other guest. */
  async reachLoopback(port: number): Promise<string> {
    const forwarding = ["-L", `${port}:127.0.0.1:${port}`];
    for (const guest of this.#room.guests)
      await execa("ip", guest.sshCommand("-O", "cancel", ...forwarding).slice(1), {
        reject: false,
      });
    await execa("ip", this.#guest.sshCommand("-O", "forward", ...forwarding).slice(1));
    return this.#room.switch;
  }
}
