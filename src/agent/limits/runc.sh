# shellcheck shell=sh
# Runs runc. Apps and their builds are put under their limits first, and apps get each other's names. Other containers
# stay as they are. The router learns whose each one is. limitFiles.ts puts the variables in capitals before this text.
#
# Swarm can't give a task a parent group, and Docker's own setting would also move the user's containers. So Docker calls
# runc through this script. Quotes inside JSON strings are escaped, so no value of an app matches these patterns.
max_tasks=1024

is_app() {
  grep -qsF '"destination":"'"$BUSYBOX"'"' "$1"
}

# With raw sockets, a container could take the address of another one.
without_raw='s#("capabilities":\{[^}]*),"CAP_NET_RAW"#\1#'

previous='' verb='' spec='' log='' process=''
for word; do
  case $previous in
    --log) log=$word ;;
    --bundle) spec=$word/config.json ;;
    --process) process=$word ;;
    run | start) verb=${verb:-$previous} ;;
  esac
  previous=$word
done
bundle=${log%/*}
# It is in the bundle of each app's container that was created without raw sockets.
mark=$bundle/deis-without-raw

# Docker gives a container its network and its /etc/hosts between the calls that create and start it.
if [ "$verb" = start ]; then
  read -r pid < "$bundle/init.pid"
  if is_app "$bundle/config.json"; then
    hosts=$(grep -oP '"destination":"/etc/hosts","type":"bind","source":"\K[^"]+' "$bundle/config.json")
    [ ! -f "$hosts" ] || cat "$INTERNAL_HOSTS" 2> /dev/null >> "$hosts"
    app=$(grep -osP '[{,]"\Q'"$APP_LABEL"'\E":"\K[a-z0-9-]+(?=")' "${hosts%/*}/config.v2.json")
    if [ -e "$mark" ]; then kind=app; else kind=old; fi
    "$ENTER" "$pid" "$kind" "$app" || exit
  else
    "$ENTER" "$pid" owner
  fi
fi

# A health check runs in the container, but gets its capabilities from Docker.
if [ -n "$process" ] && [ -e "$mark" ]; then
  sed -Ei -e :again -e "$without_raw" -e 't again' "$process" || exit
fi

[ -n "$spec" ] || exec runc "$@"
# Only builds use this verb. Their group can't tell, because a Dockerfile's own syntax may choose another one.
# They get their network in a hook, which runs before this one. runc merges both lists of hooks.
if [ "$verb" = run ]; then
  sed -Ei \
    -e '1s#^\{#{"hooks":{"createRuntime":[{"path":"'"$ENTER"'","args":["enter","-","build"]}]},#' \
    -e :again -e "$without_raw" -e 't again' "$spec" || exit
fi
if grep -qF '"cgroupsPath":"/'"$BUILD_GROUP/" "$spec"; then
  echo 1000 > /proc/self/oom_score_adj
elif [ "$verb" != run ] && is_app "$spec"; then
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
    -e 's#("resources":\{)"#\1"pids":{"limit":'"$tasks"'},"#' \
    -e :again -e "$without_raw" -e 't again' "$spec" || exit
  : > "$mark"
fi
exec runc "$@"
