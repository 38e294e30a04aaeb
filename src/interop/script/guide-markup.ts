const ENTITIES: Readonly<Record<string, string>> = { lt: "<", gt: ">", quot: '"', amp: "&" };

/** Converts the HTML code blocks of a guide to plain text. Line numbers are preserved. */
export function withoutMarkup(text: string): string {
  return text.replace(/<pre\b[^<>\n]*>(.*?)(?:<\/pre>|$)/gs, (_, block: string) =>
    block.replace(
      /<\/?(?:code|b|strong|em|i|span)(?: [^<>\n]*)?>|&(lt|gt|quot|amp);/g,
      (_, name) => ENTITIES[name] ?? "",
    ),
  );
}
