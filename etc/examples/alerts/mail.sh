#!/bin/sh
# Sends alerts by mail. It needs a sendmail command, such as that of postfix, exim or msmtp-mta.
#
# Copy it to /usr/local/bin/paceline-mail on every node, and add it to the definition:
#
#   alerts:
#     mail: { command: /usr/local/bin/paceline-mail, on: incidents, recipients: [ops@example.org] }
#
# Test it on each node: paceline alert test mail
set -eu
PATH="$PATH:/usr/sbin"

node="${CRM_alert_node:-unknown node}"
case "${CRM_alert_kind:-}:${CRM_alert_task:-}:${CRM_alert_rc:-}" in
  incident:fault:*) state="incident" ;;
  incident:stable:0) state="over" ;;
  incident:stable:*) state="not all is well" ;;
  drill:*:0) state="drill passed" ;;
  drill:*) state="drill did not pass" ;;
  *) state="${CRM_alert_kind:-alert}" ;;
esac

sendmail -i -t <<EOF
To: ${CRM_alert_recipient:?name recipients in the definition}
Subject: paceline: $state${CRM_alert_rsc:+, $CRM_alert_rsc}, $node
MIME-Version: 1.0
Content-Type: text/plain; charset=utf-8

${CRM_alert_desc:-}

Reported by $node at ${CRM_alert_timestamp:-}. To see more: paceline status; paceline history
EOF
