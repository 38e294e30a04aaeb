/** The agent and parameters of a stonith resource. */
export interface StonithAgent {
  readonly agent: string;
  readonly params: ReadonlyMap<string, string>;
}

const IPMI_NAMES: Readonly<Record<string, string>> = {
  ipaddr: "address",
  userid: "username",
  passwd: "password",
  priv: "privilege",
};

/**
 * Converts a Linux-HA plugin such as external/ec2. IPMI and SSH have built-in agents.
 * Other plugins run unchanged as fence_legacy, as they do under Pacemaker.
 */
export function fromPlugin(
  plugin: string,
  given: ReadonlyMap<string, string>,
  leaveOut: (name: string, why: string) => void,
): StonithAgent {
  const params = new Map(given);
  const keepOnly = (known: RegExp) => {
    for (const name of given.keys()) {
      if (known.test(name) || /^(pcmk_|action$|stonith-timeout$)/.test(name)) continue;
      leaveOut(name, "the built-in agent has no such parameter");
      params.delete(name);
    }
  };
  if (/^(external\/)?ssh$/.test(plugin)) {
    keepOnly(/^hostlist$/);
    params.delete("hostlist");
    return {
      agent: "ssh",
      params: new Map([["pcmk_host_list", given.get("hostlist") ?? ""], ...params]),
    };
  }
  // With this parameter a plugin switches one machine, whichever node it is asked to fence.
  const host = given.get(plugin === "external/ec2" ? "port" : "hostname");
  if (host && !given.has("pcmk_host_list") && !given.has("pcmk_host_map")) {
    params.set("pcmk_host_list", host);
  }
  if (plugin !== "external/ipmi" || !host || given.has("ipmitool")) {
    return { agent: "fence_legacy", params: new Map([["plugin", plugin], ...params]) };
  }
  keepOnly(/^(hostname|ipaddr|userid|passwd|passwd_method|interface|priv)$/);
  const isFile = given.get("passwd_method") === "file";
  const renamed = [...params]
    .filter(([name]) => name !== "hostname" && name !== "passwd_method")
    .map(([name, value]): [string, string] => {
      if (name === "passwd" && isFile) return ["password-file", value];
      return [IPMI_NAMES[name] ?? name, name === "priv" ? value.toLowerCase() : value];
    });
  // The plugin's default interface is lan.
  return { agent: "ipmi", params: new Map([["interface", "lan"], ...renamed]) };
}
