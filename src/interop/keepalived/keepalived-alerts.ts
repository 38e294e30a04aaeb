import { readableShellWord } from "../../core/shell-word.ts";
import type { KeepalivedHost, KeepalivedMail } from "./keepalived-model.ts";
import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import { type KeepalivedBlock, linesOf, settingOf, switchOf } from "./keepalived-text.ts";

type Plain = Record<string, unknown>;

/**
 * Returns the recipients if any instance or group sends mail. `asked` has the setting of each;
 * undefined inherits from `global_defs`. Virtual servers send mail unless `global_defs` disables it
 * (check_data.c, validate_check_config).
 */
export function mailOf(
  globals: readonly KeepalivedBlock[],
  asked: readonly (boolean | undefined)[],
  hasServices: boolean,
  remarks: KeepalivedRemarks,
): KeepalivedMail {
  const to = linesOf(globals, "notification_email").flatMap(({ words }) => words);
  const list = globals.find(({ words }) => words[0] === "notification_email");
  const usual = switchOf(globals, "smtp_alert");
  if (list === undefined || to.length === 0) return { to: [], from: undefined };
  if (hasServices && (switchOf(globals, "smtp_alert_checker") ?? usual ?? true)) {
    const instead = "an alert with select: [attributes] reports changes of service-NAME";
    remarks.say(list, `gets no mails about the servers of a service: ${instead}`);
  }
  const isUsual = switchOf(globals, "smtp_alert_vrrp") ?? usual ?? false;
  if (!asked.some((own) => own ?? isUsual)) return { to: [], from: undefined };
  const server = globals.findLast(({ words }) => words[0] === "smtp_server");
  if (server !== undefined && !/^(127\.0\.0\.1|localhost|::1)$/.test(server.words[1] ?? "")) {
    remarks.leaveOut(server, "alerts send mail through the node's own sendmail");
  }
  return { to, from: settingOf(globals, "notification_email_from") };
}

/** Converts the mail settings to an alert. */
export function alertsOf(hosts: readonly KeepalivedHost[], remarks: string[]): Plain {
  const mail = hosts.find(({ mail: { to } }) => to.length > 0)?.mail;
  if (mail === undefined) return {};
  if (hosts.some((host) => JSON.stringify(host.mail) !== JSON.stringify(mail))) {
    remarks.push("- the hosts had different mail settings; all nodes now use the alert `mail`");
  }
  const sender = mail.from === undefined ? "" : ` -f ${readableShellWord(mail.from)}`;
  return {
    mail: {
      select: ["resources", "nodes"],
      recipients: [...new Set(hosts.flatMap((host) => host.mail.to))],
      command: `printf "Subject: %s %s %s on %s\\n\\n" "$CRM_alert_kind" "$CRM_alert_rsc" "$CRM_alert_desc" "$CRM_alert_node" | sendmail${sender} "$CRM_alert_recipient"`,
    },
  };
}
