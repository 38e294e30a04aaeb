import type { KeepalivedHost, Notify, Unit } from "./keepalived-model.ts";

type Plain = Record<string, unknown>;

/** Converts the notify scripts of a sync group or instance. The scripts run unchanged. */
export function notifySetting(
  { id, group, instances }: Unit,
  hosts: readonly KeepalivedHost[],
  remarks: string[],
): Plain {
  const found = hosts.flatMap((host) => {
    const groups = host.groups.filter(({ name }) => name === group);
    const all = [...groups, ...(instances.get(host.name) ?? [])].map(({ notify }) => notify);
    const first = all.find(({ commands }) => Object.keys(commands).length > 0);
    return first === undefined ? [] : [{ host: host.name, notify: first }];
  });
  const [first, ...others] = found;
  if (first === undefined) return {};
  const different = others.filter(({ notify }) => !isSame(notify, first.notify));
  if (different.length > 0) {
    const names = different.map(({ host }) => host).join(", ");
    remarks.push(
      `- the notify scripts of ${id} are those of ${first.host}; ${names} had others: use one script that tests the host name`,
    );
  }
  const { any, ...states } = first.notify.commands;
  if (any !== undefined && Object.keys(states).length === 0) return { notify: any };
  return { notify: first.notify.commands };
}

function isSame(a: Notify, b: Notify): boolean {
  return JSON.stringify(a.commands) === JSON.stringify(b.commands);
}
