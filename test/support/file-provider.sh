#!/bin/sh
# A provider that keeps its assignment in DIR/holder, and refuses all calls while DIR/refuse exists.
# Usage: file-provider.sh DIR show|assign ADDRESS [TARGET]
cd "$1" || exit
if [ -e refuse ]; then
	echo "refused $2" >>calls
	echo "429 Too Many Requests" >&2
	exit 1
fi
echo "$2${4:+ $4}" >>calls
case $2 in
show) cat holder ;;
assign) echo "$4" >holder.$$ && mv holder.$$ holder ;;
esac
