#!/bin/sh
# An OCF agent whose start fails, and prints the values of all its parameters.
case $1 in
start)
    values=$(env | sed -n 's/^OCF_RESKEY_[a-z][a-z0-9_]*=//p' | tr '\n' ' ')
    echo "$values ${OCF_RESKEY_private_key:-}"
    echo "ocf-exit-reason:denied $values" >&2
    exit 1
    ;;
monitor) exit 7 ;;
stop) exit 0 ;;
*) exit 3 ;;
esac
