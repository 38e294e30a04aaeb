import { OCF } from "../../model/agents/exit-code.ts";
import { isLinkLocal } from "../../model/definition/vip-addresses.ts";
import { type AddressClaim, ANNOUNCE_MODE } from "../../model/network/announcement.ts";
import { AddressKeeper, type PlacedAddress } from "./address-keeper.ts";
import { AddressLifetimes } from "./address-lifetimes.ts";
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

/** Tells the agent that the addresses are done and only routes and rules remain. */
export const ROUTES_ONLY = { PACELINE_ADDRESSES: "done" } as const;

/**
 * Performs the start, stop, monitor and announce actions of the vip agent without starting a
 * process.
 *
 * The agent handles everything else: checks before a takeover, other parameters, and errors. It can
 * run after any failure here, because its actions are idempotent and it uses the same state file.
 */
export class QuickVip {
  readonly lifetimes: AddressLifetimes;
  readonly #keeper: AddressKeeper;
  readonly #announcements: Announcements;
  /** The addresses for which the helper reports other holders. */
  readonly #watched = new Map<string, VipTarget>();

  /** `before` is a command prefix for the helper, such as `ip netns exec NAME`. */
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
    this.lifetimes = new AddressLifetimes(this.#keeper);
    this.#announcements = new Announcements(this.#keeper);
  }

  close(): void {
    this.lifetimes.keep([]);
    this.#announcements.close();
    this.#keeper.close();
  }

  /**
   * Resolves with the exit code, with "routes" if the agent must still run with ROUTES_ONLY, or
   * with undefined if the agent must perform the whole action. Never rejects.
   */
  async run(
    action: string,
    env: Readonly<Record<string, string>>,
  ): Promise<number | "routes" | undefined> {
    const params = readVipParams(env, action);
    // The agent must not delete an address during a renewal.
    if (params === undefined) await this.lifetimes.renewal;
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
    // An address that was already up has been announced.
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
    // If only some addresses are missing, or the interface has changed, the agent reports the
    // details.
    const isMoved = targets.some((target) => homesOf(target).length > 1);
    return found.length === 0 && !isMoved ? OCF.notRunning : undefined;
  }

  async #announceAgain(params: VipParams, mode: string | undefined): Promise<number | undefined> {
    if (mode === "yield") return undefined;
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
      if (mode !== "probe" && announcementsOf(place, params) > 0) this.#keeper.announce(place);
      if (mode === undefined) this.#follow(place, params);
      else this.#probe(place, params);
    }
    return OCF.success;
  }

  /** Follows the first announcement with repetitions and a duplicate check. */
  #follow(place: Place, params: VipParams): void {
    this.#announcements.repeat(place.stateFile, place, params.announceCount);
    this.#probe(place, params);
  }

  #probe(place: Place, params: VipParams): void {
    if (!params.looksForDuplicates) return;
    this.#watch(place);
    this.#keeper.probeDuplicate(place);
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

  /**
   * Chooses the interface: the configured one, the current one, the previous one, or that of the
   * route to the address.
   */
  async #placeFor(target: VipTarget): Promise<Place | undefined> {
    if (target.nic !== undefined) return { ...target, nic: target.nic };
    const answer = await this.#keeper.ask(`find ${target.address}`);
    const here = placeOf(target, answer)?.nic;
    const way = /^way (\S+)$/.exec(answer ?? "")?.[1];
    const nic = here ?? (way === undefined ? undefined : (readPlace(target)?.nic ?? way));
    return nic === undefined ? undefined : { ...target, nic };
  }

  /** Finds each address. Returns undefined if the helper cannot tell. */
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
  /** Other hosts cannot reach an address on this interface. */
  readonly isLocal: boolean;
}

/** Parses an answer such as `up eth0/24 lo/32/local`. */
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

/**
 * Finds the interface on which the address belongs to this resource, by the rules in
 * agents/lib/vip-places.
 */
function placeOf(target: VipTarget, answer: string | undefined): KnownPlace | undefined {
  const places = placesIn(answer);
  const home = target.nic ?? readPlace(target)?.nic;
  const found = places.find(({ nic }) => nic === home);
  const isFixed = target.nic !== undefined || (home !== undefined && isLinkLocal(target.address));
  return found ?? (isFixed ? undefined : places.find(({ isLocal }) => !isLocal));
}

/**
 * The interfaces from which a stop removes the address, in the helper's syntax: the configured one
 * and, if different, the one used at the start. Without a configured interface, the address may
 * have been moved to any other.
 */
function homesOf(target: VipTarget): readonly string[] {
  const known = readPlace(target)?.nic;
  if (target.nic === undefined) {
    return [known !== undefined && isLinkLocal(target.address) ? known : `${known ?? ""}/any`];
  }
  return known === undefined || known === target.nic ? [target.nic] : [target.nic, known];
}

/** With the agent, the kernel announces an IPv6 address once even if the count is 0. */
function announcementsOf({ family }: VipTarget, { announceCount }: VipParams): number {
  return family === 6 ? Math.max(1, announceCount) : announceCount;
}

function additionOf(place: Place, params: VipParams): string {
  const { nic, address, prefix, family } = place;
  const name = `${nic}:${params.label}`;
  // Labels are also limited by IFNAMSIZ (include/uapi/linux/if.h), which includes the final NUL.
  const label = family === 4 && params.label !== "" && name.length <= 15 ? name : "-";
  return `add ${nic} ${address} ${prefix} ${label} ${announcementsOf(place, params)} ${params.lifetimeSeconds}`;
}
