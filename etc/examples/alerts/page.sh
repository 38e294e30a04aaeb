#!/bin/sh
# Pages the person on call, through PagerDuty or a service with the same interface. It needs curl.
#
# 1. Add an "Events API V2" integration to your service there, and write its key on every node into a file
#    with mode 0600: /etc/paceline/pager.key
# 2. Copy this script to /usr/local/bin/paceline-page on every node, and add it to the definition:
#
#      alerts:
#        page: { command: /usr/local/bin/paceline-page, on: incidents, env: { CLUSTER: shop } }
#
#    To use another file or service, add PAGER_KEY_FILE or PAGER_URL to env.
# 3. Test it on each node: paceline alert test page. This sends a real page and resolves it at once.
set -eu

# Escapes text for use in a JSON string.
json() {
  printf '%s' "$1" | tr -d '\000-\037' | sed 's/[\\"]/\\&/g'
}

# Resolve the page only when the incident ends with no problem left.
case "${CRM_alert_kind:-}:${CRM_alert_task:-}:${CRM_alert_rc:-}" in
  incident:stable:0) action=resolve ;;
  incident:*) action=trigger ;;
  drill:*) exit 0 ;; # drills do not page
  *)
    echo "this pages for incidents alone: set on: incidents" >&2
    exit 2
    ;;
esac

# Use one key per cluster, not per incident, so that any DC can resolve a page that another opened.
cluster="${CLUSTER:-paceline}"
key=$(json "paceline $cluster${CRM_alert_test:+ test}")
summary=$(json "$cluster: ${CRM_alert_desc:-incident}")
source=$(json "${CRM_alert_node:-unknown}")
# Strip a byte order mark and Windows line endings.
written=$(LC_ALL=C tr -d '\357\273\277\r\n\t ' <"${PAGER_KEY_FILE:-/etc/paceline/pager.key}")
routing=$(json "$written")

# https://v2.developer.pagerduty.com/docs/send-an-event-events-api-v2
# Pass the key on standard input, because all users can read a process's arguments.
curl --silent --show-error --fail --max-time 20 --output /dev/null \
  --header 'Content-Type: application/json' --data @- \
  "${PAGER_URL:-https://events.pagerduty.com/v2/enqueue}" <<EOF
{
  "routing_key": "$routing", "event_action": "$action", "dedup_key": "$key",
  "payload": { "summary": "$summary", "source": "$source", "severity": "critical" }
}
EOF
