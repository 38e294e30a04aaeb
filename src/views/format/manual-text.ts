import { lexer, type Token, type Tokens } from "marked";
import type { Paint } from "./paint.ts";
import { wordWrap } from "./word-wrap.ts";

const WIDTH = 80;
/** A first column wider than this goes on a line of its own. */
const TERM_MAX = 26;

/** A page of the manual, which is written in Markdown, as lines for a terminal. */
export function manualText(markdown: string, paint: Paint): string[] {
  const lines = lexer(markdown).flatMap((token) => blockLines(token, paint));
  while (lines.at(-1) === "") lines.pop();
  return lines;
}

function blockLines(token: Token, paint: Paint): string[] {
  switch (token.type) {
    case "heading":
      return [paint("bold", inlineText(token as Tokens.Heading)), ""];
    case "paragraph":
      return [...wordWrap(inlineText(token as Tokens.Paragraph), WIDTH), ""];
    case "code":
      return [...(token as Tokens.Code).text.split("\n").map((line) => `    ${line}`), ""];
    case "list":
      return [...listLines(token as Tokens.List), ""];
    case "table":
      return [...tableLines(token as Tokens.Table), ""];
    default:
      return [];
  }
}

/** The steps of a procedure keep their numbers, because the text refers to them. */
function listLines({ items, ordered, start }: Tokens.List): string[] {
  return items.flatMap(({ tokens }, index) => {
    const mark = ordered ? `  ${Number(start) + index}. ` : "  - ";
    const lines = tokens.flatMap((token) => {
      if (token.type === "list") return listLines(token as Tokens.List);
      if (token.type === "code")
        return (token as Tokens.Code).text.split("\n").map((line) => `  ${line}`);
      return token.type === "space" ? [] : wordWrap(inlineText(token), WIDTH - mark.length);
    });
    return lines.map((line, i) => (i === 0 ? mark : " ".repeat(mark.length)) + line);
  });
}

/** Two columns are shown side by side. With more columns, each row becomes a block. */
function tableLines({ header, rows }: Tokens.Table): string[] {
  const heads = header.map((cell) => inlineText(cell));
  const cells = rows.map((row) => row.map((cell) => inlineText(cell)));
  if (heads.length > 2) {
    return cells.flatMap(([first = "", ...others]) => [
      ...wordWrap(first, WIDTH - 2).map((line) => `  ${line}`),
      ...others.flatMap((text, i) => (text === "" ? [] : indented(`${heads[i + 1]}: ${text}`, 6))),
    ]);
  }
  const titled = heads.includes("") ? cells : [heads.map((head) => head.toUpperCase()), ...cells];
  const terms = titled.map(([term = ""]) => term.length).filter((length) => length <= TERM_MAX);
  const indent = Math.max(0, ...terms) + 4;
  return titled.flatMap(([term = "", text = ""]) => {
    const lines = indented(text, indent);
    if (term.length > TERM_MAX) return [`  ${term}`, ...lines];
    return [`  ${term.padEnd(indent - 2)}${lines[0]?.trimStart() ?? ""}`, ...lines.slice(1)];
  });
}

function indented(text: string, indent: number): string[] {
  return wordWrap(text, WIDTH - indent).map((line) => " ".repeat(indent) + line);
}

/** Strips inline markup. A link is followed by the command that shows its page, and by the name of its section. */
function inlineText(token: Token | Tokens.TableCell): string {
  if ("tokens" in token && token.tokens !== undefined) {
    const text = token.tokens.map((part) => inlineText(part)).join("");
    const isLink = "type" in token && token.type === "link";
    const page = isLink ? linkedPage(token.href) : undefined;
    const section = isLink ? linkedSection(token.href, text) : undefined;
    const target = [page && `paceline help ${page}`, section].filter(Boolean).join(", ");
    return target === "" ? text : `${text} (${target})`;
  }
  return "text" in token && typeof token.text === "string" ? token.text.replaceAll("\n", " ") : "";
}

/** The page of the manual, or the file of all settings, that a link leads to. */
export function linkedPage(href: string): string | undefined {
  return /(?:^|\/)([a-z-]+)\.(?:md|yaml)(?:#.*)?$/.exec(href)?.[1];
}

/** Names the section of the manual that a link leads to, unless the link's own text does. */
export function linkedSection(href: string, text: string): string | undefined {
  const title = /^(?:[a-z-]+\.md)?#(.+)$/.exec(href)?.[1]?.replaceAll("-", " ");
  const letters = (words: string): string => words.toLowerCase().replace(/[^a-z0-9]/g, "");
  return title === undefined || letters(text) === letters(title) ? undefined : `section "${title}"`;
}
