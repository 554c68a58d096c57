# shellcheck shell=sh
# What sshd runs for every login. Arguments: the agent's file, and how many of the terminal's commands may run at once.
# Each command is a process of Node, so it first takes one of that many locks. A lock ends with its process.
case ${SSH_ORIGINAL_COMMAND-} in
  git-* | 'git '*) exec /usr/bin/node "$1" git-session ;;
esac

# Most commands end within a second, so further ones wait for a while.
# With a small heap for new objects, Node frees the data that has passed through much sooner.
for _ in $(seq 60); do
  for place in $(seq "$2"); do
    exec 9> "/tmp/terminal-$place"
    if flock --nonblock 9; then exec /usr/bin/node --max-semi-space-size=1 "$1" terminal-session; fi
  done
  sleep 0.5
done
echo "Error: This node already serves $2 commands, which is its limit. Try again later, or use another node." >&2
exit 1
