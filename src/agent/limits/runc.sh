# shellcheck shell=sh
# Runs runc. Apps and their builds are put under their limits first, and apps get each other's names. Other containers
# stay as they are. limitFiles.ts puts the variables in capitals before this text.
#
# Swarm can't give a task a parent group, and Docker's own setting would also move the user's containers. So Docker calls
# runc through this script. Quotes inside JSON strings are escaped, so no value of an app matches these patterns.
max_tasks=1024

is_app() {
  grep -qsF '"destination":"'"$BUSYBOX"'"' "$1"
}

previous='' spec='' log='' starting=''
for word; do
  [ "$previous" != --log ] || log=$word
  [ "$previous" != start ] || starting=$(dirname "$log")/config.json
  [ "$previous" != --bundle ] || spec=$word/config.json
  previous=$word
done

# Docker writes a container's /etc/hosts between the calls that create and start it.
if [ -n "$starting" ] && is_app "$starting"; then
  hosts=$(grep -oP '"destination":"/etc/hosts","type":"bind","source":"\K[^"]+' "$starting")
  [ ! -f "$hosts" ] || cat "$INTERNAL_HOSTS" 2> /dev/null >> "$hosts"
fi

[ -n "$spec" ] || exec runc "$@"
if grep -qF '"cgroupsPath":"/'"$BUILD_GROUP/" "$spec"; then
  echo 1000 > /proc/self/oom_score_adj
elif is_app "$spec"; then
  folder=$(grep -oP '"source":"\K'"$FOLDER_MOUNTS"'/[0-9a-f]+' "$spec")
  if [ -n "$folder" ] && ! grep -qF " $folder.mount " /proc/self/mountinfo; then
    echo "$folder is not mounted." >&2
    exit 1
  fi
  tasks=$(($(cat /proc/sys/kernel/threads-max) / 8))
  [ "$tasks" -le "$max_tasks" ] || tasks=$max_tasks
  sed -Ei \
    -e 's#("cgroupsPath":")[^":]*:#\1'"$APPS_SLICE"':#' \
    -e 's#("cgroupsPath":")[^":]*/#\1/'"$APPS_SLICE"'/#' \
    -e 's#("oomScoreAdj":)0#\11000#' \
    -e 's#,"pids":\{"limit":-?[0-9]+\}##' \
    -e 's#("resources":\{)"#\1"pids":{"limit":'"$tasks"'},"#' "$spec" || exit
fi
exec runc "$@"
