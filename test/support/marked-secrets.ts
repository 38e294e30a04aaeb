/** Every secret of `markedDefinition` contains this. */
export const MARKER = "Zq9x";

/** A definition with a secret in every kind of field and YAML style. Everything that uses one fails. */
export function markedDefinition(head: string, hook: string, round = "a"): string {
  let count = 0;
  const text = `${head}
resources:
  work:
    agent: ocf:paceline:leaky
    params:
      note: &shared SECRET
      password: >-
        SECRET
        SECRET
      db_passwd:
        SECRET
      private_key: |
        SECRET
        SECRET
      token: *shared
      password2: "SECRET, \\x41 SECRET"
      dsn: pgsql://app:SECRET@db/shop
  tool:
    agent: exec:false --password SECRET
    notify: { any: "false ${hook}/notify/SECRET" }
checks:
  web: { http: "http://ann:SECRET@127.0.0.1:9/?token=SECRET" }
  script: { command: "PGPASSWORD=SECRET; echo denied $PGPASSWORD; false" }
fencing:
  devices:
    switch:
      agent: exec
      targets: [node1]
      params: { command: "echo denied --password SECRET; false" }
    bmc: { agent: ipmi, targets: [node1], params: { address: 127.0.0.1, username: ann, password: 'SECRET''s' }, options: { status-timeout: 1s } }
drills:
  yearly: { target: work, schedule: years=2001 hours=3, probes: ["http://ann:SECRET@127.0.0.1:9/"] }
alerts:
  # old: { url: ${hook}/SECRET }
  chat:
    url:
      ${hook.replace("//", "//ann:SECRET@")}/services/SECRET?sig=SECRET
  page:
    command: false ${hook}/SECRET
    recipients: ["${hook}/SECRET"]
    env: { PAGER_KEY: SECRET, CHAT: "${hook}/SECRET" }
    options: { retries: 0 }
`;
  return text.replaceAll("SECRET", () => `${MARKER}${round}${count++}z`);
}
