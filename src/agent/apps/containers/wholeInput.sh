# shellcheck shell=bash
# Runs a command with the input that wholeInput.ts has cut into frames. $0 is BusyBox, and the arguments are the command.

unframe() {
  while read -r size; do
    [ "$size" = 0 ] && return
    "$0" dd bs="$size" count=1 iflag=fullblock status=none && continue
    # SIGPIPE: the command has closed its input.
    [ $? = 141 ] && return
    break
  done
  # The input was cut off. Its pipe stays open until the container has ended with its main process.
  kill -KILL $$
  "$0" sleep 10
}

# Commands in the background get no input of their own.
exec 3<&0
# The reader outlives its parent, so a command that waits for all its children does not wait for it.
exec "$@" < <(unframe <&3 2> /dev/null &) 3<&-
