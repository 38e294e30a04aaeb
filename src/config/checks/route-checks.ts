import { isBrokenAddress } from "../../model/definition/vip-addresses.ts";
import type { PrimitiveSource } from "../resources/resource-source.ts";
import type { LoadContext } from "../values/load-context.ts";
import { quote } from "../values/value-readers.ts";

/** Finds the mistakes that would fail each start: bad characters and addresses in `routes` or `rules`. */
export function checkRoutes(context: LoadContext, { id, params }: PrimitiveSource): void {
  for (const name of ["routes", "rules"]) {
    const param = params.get(name);
    const character = /[^\w:./%@+ ;\t\n-]/u.exec(param?.text ?? "")?.[0];
    if (param !== undefined && character !== undefined) {
      const message = `${name} of ${id} must not contain ${quote(character)}`;
      context.report.mistake(
        "BAD_PARAM",
        param.span,
        message,
        "write plain words, as in: default via 10.0.0.1 table 100",
      );
    }
    const wrong = param?.text.split(/[\s;]+/).find(isBrokenAddress);
    if (param === undefined || wrong === undefined) continue;
    const message = `${quote(wrong)} in ${name} of ${id} is not an address`;
    const hint = "like 10.0.0.0/24, fd00::/64 or default";
    context.report.mistake("BAD_ADDRESS", param.span, message, hint);
  }
}
