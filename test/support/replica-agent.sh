#!/bin/sh
# Wraps the agent `stateful`, and reports replication. A replica follows only once a monitor has seen
# it, and reports the contents of the file `replication` in HA_RSCTMP instead, if that exists.
[ "$1" != meta-data ] || exit 3
"${OCF_RESKEY_wrapped:?}" "$1"
code=$?
case $1/$code in
start/0 | demote/0) state=state=waiting ;;
promote/0 | monitor/8) state=state=primary ;;
monitor/0) state=$(cat "${HA_RSCTMP:?}/replication" 2>/dev/null) || state=state=following ;;
*) exit $code ;;
esac
echo "${PACELINE_NODE:?} $1" >>"${0%/*}/../actions"
attrd_updater -n "paceline-replication-${OCF_RESOURCE_INSTANCE:?}" -U "$state"
exit $code
