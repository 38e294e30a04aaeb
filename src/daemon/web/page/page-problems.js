"use strict";
/* Draws the problems, and copies their commands. */

const SEVERITIES = { error: "error", warn: "warning", info: "note" };

/** A longer list scrolls by itself, so that the resources stay within reach. */
const PROBLEMS_MAX = 8;

function showProblems(problems) {
  $("problems").classList.toggle("long", problems.length > PROBLEMS_MAX);
  // A remedy that several problems share is shown once, below the last of them.
  const isSaidBelow = (index) => JSON.stringify(problems[index + 1]?.help) === JSON.stringify(problems[index].help);
  patch($("problems"), problems.map((each, index) => problem(isSaidBelow(index) ? { ...each, help: [] } : each)));
}

function problem({ severity, title, detail, items, help }) {
  return make("li", {},
    make("span", { class: `severity ${severity}` }, SEVERITIES[severity]),
    make("p", { class: "title" }, title),
    detail === "" ? undefined : make("p", {}, detail),
    items.length > 0 ? make("ul", {}, items.map((item) => make("li", {}, item))) : undefined,
    help.length > 0 ? make("p", { class: "help" }, typeof help[0] === "string" ? "→ " : undefined, help.map((part) => (typeof part === "string" ? part : command(part.command)))) : undefined);
}

/** The command that was copied a moment ago. */
let copied;
let copiedTimer;
const COPIED_MS = 2000;

function command(text) {
  const button = make("button", { type: "button", "aria-label": `Copy ${text}` }, text === copied ? "Copied" : "Copy");
  return make("span", { class: "command" }, make("code", {}, text), button);
}

async function copyCommand({ target }) {
  if (!target.matches(".command button")) return;
  const code = target.previousSibling;
  const text = code.textContent;
  // Browsers offer navigator.clipboard only with TLS and on localhost.
  const isCopied = await navigator.clipboard?.writeText(text).then(() => true, () => false) || copySelected(code);
  markCopied(isCopied ? text : undefined);
  if (!isCopied) say("copied", "The command is selected. Copy it with the keyboard or the menu.");
  clearTimeout(copiedTimer);
  copiedTimer = setTimeout(markCopied, COPIED_MS);
}

/** If the browser refuses, the command stays selected for the user to copy. */
function copySelected(code) {
  getSelection().selectAllChildren(code);
  return document.execCommand("copy");
}

function markCopied(text) {
  copied = text;
  say("copied", text === undefined ? "" : "Copied");
  for (const button of document.querySelectorAll(".command button")) {
    button.textContent = button.previousSibling.textContent === text ? "Copied" : "Copy";
  }
}
