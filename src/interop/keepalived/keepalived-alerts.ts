import { readableShellWord } from "../../core/shell-word.ts";
import type { KeepalivedHost, KeepalivedMail } from "./keepalived-model.ts";
import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import { type KeepalivedBlock, linesOf, settingOf } from "./keepalived-text.ts";

type Plain = Record<string, unknown>;

/** Returns a block's mail setting, or undefined if it has none. */
export function mailsIn(
  inner: readonly KeepalivedBlock[],
  name = "smtp_alert",
): boolean | undefined {
  const place = inner.findLast(({ words }) => words[0] === name);
  return place === undefined ? undefined : !/^(false|off|no)$/i.test(place.words[1] ?? "");
}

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
  const usual = mailsIn(globals);
  if (list === undefined || to.length === 0) return { to: [], from: undefined };
  if (hasServices && (mailsIn(globals, "smtp_alert_checker") ?? usual ?? true)) {
    const instead = "an alert with select: [attributes] reports changes of service-NAME";
    remarks.say(list, `gets no mails about the servers of a service: ${instead}`);
  }
  const isUsual = mailsIn(globals, "smtp_alert_vrrp") ?? usual ?? false;
  if (!asked.some((own) => own ?? isUsual)) return { to: [], from: undefined };
  const server = globals.findLast(({ words }) => words[0] === "smtp_server");
  if (server !== undefined && !/^(127\.0\.0\.1|localhost|::1)$/.test(server.words[1] ?? "")) {
    remarks.leaveOut(server, "alerts send mail through the node's own sendmail");
  }
  return { to, from: settingOf(globals, "notification_email_from") };
}

/** Converts the mail settings to an alert. */
export function alertsOf(hosts: readonly KeepalivedHost[]): Plain {
  const mail = hosts.find(({ mail: { to } }) => to.length > 0)?.mail;
  if (mail === undefined) return {};
  const sender = mail.from === undefined ? "" : ` -f ${readableShellWord(mail.from)}`;
  return {
    mail: {
      select: ["resources", "nodes"],
      recipients: mail.to,
      command: `printf "Subject: %s %s %s on %s\\n\\n" "$CRM_alert_kind" "$CRM_alert_rsc" "$CRM_alert_desc" "$CRM_alert_node" | sendmail${sender} "$CRM_alert_recipient"`,
    },
  };
}
