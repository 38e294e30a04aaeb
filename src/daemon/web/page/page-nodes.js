"use strict";
/* Draws each node as a box, with its resources inside and its links below. */

const UNKNOWN = "not known from here";
const ENDS = { up: "good", down: "bad", unknown: "quiet" };

/** The card of each node, reused so that its button is not replaced. */
const cards = new Map();

/** An age in whole units, because a figure that changes constantly is hard to read. */
const age = (at, now) => span(Math.max(0, Math.floor((now - at) / 1000) * 1000));

/** The table of resources lists them all. */
const HELD_MAX = 12;

function heldList(names) {
  const more = names.length - HELD_MAX;
  return make("ul", { class: "held" }, names.slice(0, HELD_MAX).map((name) => make("li", {}, name)), more > 0 ? make("li", { class: "quiet more" }, `and ${more} more`) : undefined);
}

function cables(name, links) {
  return make("ul", { class: "cables", "aria-label": `Links of ${name}`, style: `--count: ${links.length}` },
    links.map(({ link: number, address, state }) =>
      make("li", { class: ENDS[state], style: `--n: ${number}` }, make("i", { "aria-hidden": "true" }), `${state} `, make("span", { class: "quiet" }, address))));
}

function node(each, seesAll) {
  const tags = [each.isDc ? "DC" : undefined, each.role === "witness" ? "witness" : undefined].filter(Boolean);
  const none = each.role === "witness" ? "votes, and runs nothing" : !each.isUnreachable && (seesAll || each.state === "online") ? "runs nothing" : `what it runs is ${UNKNOWN}`;
  const shownNow = make("div", {},
    make("div", { class: "head" },
      make("h3", {}, each.name),
      make("span", { class: STATES[each.state] ?? "bad" }, each.state),
      make("span", { class: "quiet" }, tags.join(", "))),
    each.detail && make("p", { class: "quiet" }, each.detail),
    each.resources.length > 0 ? heldList(each.resources) : make("p", { class: "quiet" }, each.mayStillRun ? `may still run ${each.mayStillRun.join(", ")}` : none));
  const cell = cards.get(each.name) ?? make("div", { class: "node" }, make("article", { class: "card", "aria-label": each.name }, shownNow, whatIfButton(each.name)), cables(each.name, []));
  cards.set(each.name, cell);
  const [card, ends] = cell.children;
  card.firstChild.replaceWith(shownNow);
  card.lastChild.hidden = !["online", "standby", "maintenance"].includes(each.state);
  ends.replaceWith(cables(each.name, each.links ?? []));
  return cell;
}

function link({ from, to, links, roundTripMs, latenessMs, lossShare }) {
  const states = links.map(({ link: number, up }) =>
    make("span", { class: up ? "good" : "bad" }, `${links.length > 1 ? `${number}: ` : ""}${up ? "up" : "down"} `));
  return row(["", "to", "", "round trip", "jitter", "loss"], [from, to, states, lasts(roundTripMs), lasts(latenessMs), share(lossShare)]);
}

/** The DC's links have no measurements, so they are shown only if one is down. */
const isWorthARow = ({ links, roundTripMs }, self) => roundTripMs !== undefined || self || links.some(({ up }) => !up);
