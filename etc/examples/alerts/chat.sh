#!/bin/sh
# Posts alerts to Slack, Mattermost or another chat with incoming webhooks.
# It needs curl.
#
# 1. Create an incoming webhook, and write its URL to /etc/paceline/chat.url on every node.
#    Use mode 0600, because anyone who knows the URL can post.
# 2. Copy this script to /usr/local/bin/paceline-chat on every node, and add it to the definition:
#
#      alerts:
#        chat: { command: /usr/local/bin/paceline-chat, on: incidents }
#
#    To use another file, add: env: { CHAT_URL_FILE: /etc/… }
# 3. Test it on each node: paceline alert test chat
set -eu

# Escapes text for use in a JSON string.
json() {
  printf '%s' "$1" | tr -d '\000-\037' | sed 's/[\\"]/\\&/g'
}

case "${CRM_alert_kind:-}:${CRM_alert_task:-}:${CRM_alert_rc:-}" in
  incident:fault:*) state="Incident" ;;
  incident:stable:0) state="Over" ;;
  incident:stable:*) state="Not all is well" ;;
  drill:*:0) state="Drill passed" ;;
  drill:*) state="Drill did not pass" ;;
  *) state="${CRM_alert_kind:-alert}" ;;
esac
text=$(json "$state: ${CRM_alert_desc:-} (${CRM_alert_rsc:+$CRM_alert_rsc, }${CRM_alert_node:-})")

# Strip a byte order mark and Windows line endings.
url=$(LC_ALL=C tr -d '\357\273\277\r\n\t ' <"${CHAT_URL_FILE:-/etc/paceline/chat.url}")

# Payload format: https://developers.mattermost.com/integrate/webhooks/incoming/
# Pass the URL on standard input, because all users can read a process's arguments.
printf 'url = "%s"\n' "$url" |
  curl --silent --show-error --fail --max-time 20 --output /dev/null --config - \
    --header 'Content-Type: application/json' --data "{\"text\": \"$text\"}"
