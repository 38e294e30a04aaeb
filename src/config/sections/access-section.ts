import type { AccessSettings } from "../../model/definition/definition.ts";
import { SETTINGS } from "../../model/settings/setting-table.ts";
import type { LoadContext } from "../values/load-context.ts";
import { MapFields } from "../values/map-fields.ts";
import { quote, readMap } from "../values/value-readers.ts";
import type { YamlEntry } from "../yaml/yaml-tree.ts";

/** A group name as in groupadd(8), or a number. Domain groups may also contain @ and \. */
const GROUP = /^[\w@\\][\w@\\.-]{0,63}\$?$/;

/** Reads `access`: the groups whose members may use the daemons, in addition to root. */
export function readAccess(
  context: LoadContext,
  entry: YamlEntry | undefined,
): AccessSettings | undefined {
  const map = entry && readMap(context, entry.value, "access", "access: { admin-group: ops }");
  if (entry === undefined || map === undefined) return undefined;
  const fields = new MapFields(context, map, "access", entry.keySpan);
  const groupOf = (key: keyof typeof SETTINGS.access): string | undefined => {
    const name = fields.setting(SETTINGS.access, key);
    if (name === undefined || GROUP.test(name)) return name;
    const message = `${quote(name)} is not the name of a group (access: ${key})`;
    context.report.error("BAD_GROUP_NAME", fields.value(key)?.span, message, `${key}: ops`);
    return undefined;
  };
  const adminGroup = groupOf("admin-group");
  const readGroup = groupOf("read-group");
  fields.finish();
  return { ...(adminGroup && { adminGroup }), ...(readGroup && { readGroup }) };
}
