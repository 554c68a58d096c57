/** The files of a node that put apps under the limits and protect its services. */
import { BUSYBOX_MOUNT, FOLDER_MOUNTS, INTERNAL_HOSTS } from '../docker/containers';
import { UNITS } from '../../protocol';
import { SERVICES_BYTES, type NodeKind } from './budget';
import { APPS_SLICE, BUILD_GROUP, BUILD_SLICE } from './groups';
import { LOW_WEIGHT } from './processor';

export const RUNTIME_PATH = '/usr/local/lib/deis/runc';
const MAX_TASKS = 1024;
const OF_APP = `"destination":"${BUSYBOX_MOUNT.Target}"`;

/**
 * Swarm can't give a task a parent group, and Docker's own setting would also move the user's containers. So Docker calls runc through
 * this script. Quotes inside JSON strings are escaped, so no value of an app matches these patterns.
 */
const RUNTIME = String.raw`#!/bin/sh
# Runs runc. Apps and their builds are put under the limits of ${APPS_SLICE} first, and apps get each other's names. Other containers
# stay as they are.
previous= spec= log= starting=
for word; do
  [ "$previous" != --log ] || log=$word
  [ "$previous" != start ] || starting=$(dirname "$log")/config.json
  [ "$previous" != --bundle ] || spec=$word/config.json
  previous=$word
done
# Docker writes a container's /etc/hosts between the calls that create and start it.
if [ -n "$starting" ] && grep -qsF '${OF_APP}' "$starting"; then
  hosts=$(grep -oP '"destination":"/etc/hosts","type":"bind","source":"\K[^"]+' "$starting")
  [ ! -f "$hosts" ] || cat ${INTERNAL_HOSTS} 2> /dev/null >> "$hosts"
fi
[ -n "$spec" ] || exec runc "$@"
if grep -qF '"cgroupsPath":"/${BUILD_GROUP}/' "$spec"; then
  echo 1000 > /proc/self/oom_score_adj
elif grep -qF '${OF_APP}' "$spec"; then
  folder=$(grep -oP '"source":"\K${FOLDER_MOUNTS}/[0-9a-f]+' "$spec")
  [ -z "$folder" ] || grep -qF " $folder.mount " /proc/self/mountinfo || { echo "$folder is not mounted." >&2; exit 1; }
  tasks=$(($(cat /proc/sys/kernel/threads-max) / 8))
  [ $tasks -le ${MAX_TASKS} ] || tasks=${MAX_TASKS}
  sed -Ei 's#("cgroupsPath":")[^":]*:#\1${APPS_SLICE}:#; s#("cgroupsPath":")[^":]*/#\1/${APPS_SLICE}/#
    s#("oomScoreAdj":)0#\11000#; s#,"pids":\{"limit":-?[0-9]+\}##
    s#("resources":\{)"#\1"pids":{"limit":'$tasks'},"#' "$spec" || exit
fi
exec runc "$@"
`;

const APPS_UNIT = `[Unit]
Description=Apps and their builds

[Slice]
# The agent sets the limits for memory, swap and tasks.
MemoryAccounting=yes
CPUWeight=50
`;

const BUILD_UNIT = `[Unit]
Description=Steps of builds

[Slice]
CPUWeight=${LOW_WEIGHT}
TasksMax=2048
`;

const UNIT_FOLDER = '/etc/systemd/system';
const dropIn = (unit: string, text: string) => ({ path: `${UNIT_FOLDER}/${unit}.d/deis-memory.conf`, text });

/** They need no restart, only a reload of systemd. On a server, sshd is the user's, and their programs may run inside its unit. */
export function limitFiles(kind: NodeKind): { path: string; text: string; mode?: number }[] {
  const services = [...Object.values(UNITS), 'containerd.service', ...(kind === 'server' ? [] : ['ssh.service'])];
  return [
    { path: RUNTIME_PATH, text: RUNTIME, mode: 0o755 },
    { path: `${UNIT_FOLDER}/${APPS_SLICE}`, text: APPS_UNIT },
    { path: `${UNIT_FOLDER}/${BUILD_SLICE}`, text: BUILD_UNIT },
    dropIn('system.slice', `[Slice]\nMemoryLow=${SERVICES_BYTES}\n`),
    ...services.map((unit) => dropIn(unit, '[Service]\nMemorySwapMax=0\n')),
  ];
}
