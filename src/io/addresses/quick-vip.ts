import { OCF } from "../../model/agents/exit-code.ts";
import { isLinkLocal } from "../../model/definition/vip-addresses.ts";
import { type AddressClaim, ANNOUNCE_MODE } from "../../model/network/announcement.ts";
import { AddressKeeper, type PlacedAddress } from "./address-keeper.ts";
import { Announcements } from "./announcements.ts";
import { readVipParams, type VipParams, type VipTarget } from "./vip-params.ts";
import {
  forgetPlace,
  hasDuplicate,
  type KnownPlace,
  noteDuplicate,
  readPlace,
  writePlace,
} from "./vip-state-file.ts";

type Place = VipTarget & KnownPlace;

/** In the environment of the agent: its addresses are as they should be. */
export const ROUTES_ONLY = { PACELINE_ADDRESSES: "done" } as const;

/**
 * Does what the agent vip does, without starting a process while a client waits: its start, stop, monitor and
 * announce, if they succeed. The agent does the rest: checks before an address is taken over,
 * other parameters, errors. The agent can run after any failure here, since each of its actions may be
 * repeated, and finds the same state file. So both have the same results.
 */
export class QuickVip {
  readonly #keeper: AddressKeeper;
  readonly #announcements: Announcements;
  /** The addresses for which the helper reports other holders. */
  readonly #watched = new Map<string, VipTarget>();

  /** `before`: a command that runs the program given after it elsewhere. */
  constructor(before: readonly string[] = [], onClaim?: (claim: AddressClaim) => void) {
    this.#keeper = new AddressKeeper(
      before,
      (place, isTaken) => this.#heard(place, isTaken),
      (place, mac) => {
        const target = this.#watched.get(keyOf(place));
        if (target !== undefined)
          onClaim?.({ resource: target.resource, address: target.address, mac });
      },
    );
    this.#announcements = new Announcements(this.#keeper);
  }

  close(): void {
    this.#announcements.close();
    this.#keeper.close();
  }

  /**
   * The agent's exit code; `routes`: all is done but what concerns routes and rules, for which the agent has to run with
   * ROUTES_ONLY; undefined: the agent has to do it all. Never rejects.
   */
  async run(
    action: string,
    env: Readonly<Record<string, string>>,
  ): Promise<number | "routes" | undefined> {
    const params = readVipParams(env, action);
    if (params === undefined || !this.#keeper.isReady) return undefined;
    const rc = await this.#act(action, env, params);
    return rc === OCF.success && params.hasRoutes && action !== "announce" ? "routes" : rc;
  }

  async #act(
    action: string,
    env: Readonly<Record<string, string>>,
    params: VipParams,
  ): Promise<number | undefined> {
    switch (action) {
      case "start":
        return await this.#start(params);
      case "stop":
        return await this.#stop(params);
      case "monitor":
        return Number(env["OCF_CHECK_LEVEL"] || 0) > 0 ? undefined : await this.#monitor(params);
      case "announce":
        return await this.#announceAgain(params, env[`OCF_RESKEY_${ANNOUNCE_MODE}`]);
      default:
        return undefined;
    }
  }

  async #start(params: VipParams): Promise<number | undefined> {
    const places = params.targets.every(hasNic)
      ? params.targets
      : await Promise.all(params.targets.map((target) => this.#placeFor(target)));
    if (!places.every((place) => place !== undefined)) return undefined;
    const answers = places.map((place) => this.#keeper.ask(additionOf(place, params)));
    this.#keeper.flush();
    for (const place of places) writePlace(place, place);
    const results = await Promise.all(answers);
    // What was up before has been announced.
    for (const [index, place] of places.entries()) {
      if (results[index] === "added") this.#follow(place, params);
    }
    const isUp = results.every((result) => result === "added" || result === "there");
    return isUp ? OCF.success : undefined;
  }

  async #stop({ targets }: VipParams): Promise<number | undefined> {
    const answers = targets.flatMap((target) => {
      this.#announcements.end(target.stateFile);
      return homesOf(target).map((home) => this.#keeper.ask(`del ${target.address} ${home}`));
    });
    this.#keeper.flush();
    const results = await Promise.all(answers);
    if (!results.every((result) => result === "gone")) return undefined;
    for (const target of targets) forgetPlace(target);
    return OCF.success;
  }

  async #monitor({ targets, looksForDuplicates }: VipParams): Promise<number | undefined> {
    // The agent looks for the other holder again.
    if (targets.some(hasDuplicate)) return undefined;
    const places = await this.#look(targets);
    if (places === undefined) return undefined;
    const found = places.filter((place) => place !== "absent");
    // The address may have been started by the agent, or before this helper.
    if (looksForDuplicates) for (const place of found) this.#watch(place);
    if (found.length === targets.length) return OCF.success;
    // If some are missing, or where they were put up before, the agent reports which.
    const isMoved = targets.some((target) => homesOf(target).length > 1);
    return found.length === 0 && !isMoved ? OCF.notRunning : undefined;
  }

  async #announceAgain(params: VipParams, mode: string | undefined): Promise<number | undefined> {
    if (mode === "cancel")
      for (const { stateFile } of params.targets) this.#announcements.end(stateFile);
    const places = await this.#look(params.targets);
    if (places === undefined) return undefined;
    const found = places.filter((place) => place !== "absent");
    if (found.length < places.length) return OCF.notRunning;
    for (const place of found) {
      // This also ends the repetitions of an agent that started the address.
      if (mode === undefined || mode === "cancel") writePlace(place, place);
      if (mode === "cancel") continue;
      if (mode !== "probe" && announcementsOf(place, params) > 0)
        this.#keeper.tellNeighbours(place);
      if (mode === undefined) this.#follow(place, params);
      else this.#probe(place, params);
    }
    return OCF.success;
  }

  /** After the first announcement. */
  #follow(place: Place, params: VipParams): void {
    this.#announcements.repeat(place.stateFile, place, params.announceCount);
    this.#probe(place, params);
  }

  #probe(place: Place, params: VipParams): void {
    if (!params.looksForDuplicates) return;
    this.#watch(place);
    this.#keeper.askNeighbours(place);
  }

  #watch(place: Place): void {
    this.#watched.set(keyOf(place), place);
    this.#keeper.watch(place);
  }

  #heard(place: PlacedAddress, isTaken: boolean): void {
    const target = this.#watched.get(keyOf(place));
    // A stop may have removed the files meanwhile: none may be left after it.
    if (target !== undefined && readPlace(target) !== undefined) noteDuplicate(target, isTaken);
  }

  /** On its interface, where it is already, where it was before, or where it would be reached. */
  async #placeFor(target: VipTarget): Promise<Place | undefined> {
    if (target.nic !== undefined) return { ...target, nic: target.nic };
    const answer = await this.#keeper.ask(`find ${target.address}`);
    const here = placeOf(target, answer)?.nic;
    const way = /^way (\S+)$/.exec(answer ?? "")?.[1];
    const nic = here ?? (way === undefined ? undefined : (readPlace(target)?.nic ?? way));
    return nic === undefined ? undefined : { ...target, nic };
  }

  /** Where each address is; undefined: unknown. */
  async #look(targets: readonly VipTarget[]): Promise<(Place | "absent")[] | undefined> {
    const answers = await Promise.all(
      targets.map(({ address }) => this.#keeper.ask(`find ${address}`)),
    );
    if (!answers.every((answer) => /^(up|way) /.test(answer ?? ""))) return undefined;
    return targets.map((target, index) => {
      const place = placeOf(target, answers[index]);
      return place === undefined ? "absent" : { ...target, ...place };
    });
  }
}

function hasNic(target: VipTarget): target is Place {
  return target.nic !== undefined;
}

function keyOf({ nic, address }: PlacedAddress): string {
  return `${nic} ${address}`;
}

interface FoundPlace extends KnownPlace {
  /** No other host reaches what is there. */
  readonly isLocal: boolean;
}

/** `up eth0/24 lo/32/local` */
function placesIn(answer: string | undefined): FoundPlace[] {
  if (answer?.startsWith("up ") !== true) return [];
  return answer
    .slice(3)
    .split(" ")
    .map((place) => {
      const [nic = "", prefix, local] = place.split("/");
      return { nic, prefix: Number(prefix), isLocal: local !== undefined };
    });
}

/** Where the address is this resource's, by the rules in agents/lib/vip-places. */
function placeOf(target: VipTarget, answer: string | undefined): KnownPlace | undefined {
  const places = placesIn(answer);
  const home = target.nic ?? readPlace(target)?.nic;
  const found = places.find(({ nic }) => nic === home);
  const isFixed = target.nic !== undefined || (home !== undefined && isLinkLocal(target.address));
  return found ?? (isFixed ? undefined : places.find(({ isLocal }) => !isLocal));
}

/**
 * The interfaces that a stop takes the address off, as the helper reads them: the one that the definition names, and the
 * one where it was put up when that named another. Without a name it may have been moved since it was put up.
 */
function homesOf(target: VipTarget): readonly string[] {
  const known = readPlace(target)?.nic;
  if (target.nic === undefined) {
    return [known !== undefined && isLinkLocal(target.address) ? known : `${known ?? ""}/any`];
  }
  return known === undefined || known === target.nic ? [target.nic] : [target.nic, known];
}

/** The agent has the kernel announce an IPv6 address, whatever the number. */
function announcementsOf({ family }: VipTarget, { announceCount }: VipParams): number {
  return family === 6 ? Math.max(1, announceCount) : announceCount;
}

function additionOf(place: Place, params: VipParams): string {
  const { nic, address, prefix, family } = place;
  const name = `${nic}:${params.label}`;
  // IFNAMSIZ of include/uapi/linux/if.h, with the byte that ends it, holds for labels too.
  const label = family === 4 && params.label !== "" && name.length <= 15 ? name : "-";
  return `add ${nic} ${address} ${prefix} ${label} ${announcementsOf(place, params)}`;
}
