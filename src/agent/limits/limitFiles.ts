/** The files of a node that put apps under the limits and protect its services. */
import { BUSYBOX_MOUNT, CALLERS_FOLDER, ENTER_PATH, FOLDER_MOUNTS, INTERNAL_HOSTS, LABEL } from '../docker/containers';
import { UNITS } from '../../protocol';
import { SERVICES_BYTES, type NodeKind } from './budget';
import enter from './enter.sh';
import { APPS_SLICE, BUILD_GROUP, BUILD_SLICE } from './groups';
import { LOW_WEIGHT } from './processor';
import runc from './runc.sh';

export const RUNTIME_PATH = '/usr/local/lib/deis/runc';

const RUNTIME = `#!/bin/sh
APP_LABEL=${LABEL.app}
APPS_SLICE=${APPS_SLICE}
BUILD_GROUP=${BUILD_GROUP}
BUSYBOX=${BUSYBOX_MOUNT.Target}
ENTER=${ENTER_PATH}
FOLDER_MOUNTS=${FOLDER_MOUNTS}
INTERNAL_HOSTS=${INTERNAL_HOSTS}

${runc}`;

const ENTER = `#!/bin/sh
CALLERS=${CALLERS_FOLDER}

${enter}`;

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
    // First, because the runtime calls it.
    { path: ENTER_PATH, text: ENTER, mode: 0o755 },
    { path: RUNTIME_PATH, text: RUNTIME, mode: 0o755 },
    { path: `${UNIT_FOLDER}/${APPS_SLICE}`, text: APPS_UNIT },
    { path: `${UNIT_FOLDER}/${BUILD_SLICE}`, text: BUILD_UNIT },
    dropIn('system.slice', `[Slice]\nMemoryLow=${SERVICES_BYTES}\n`),
    ...services.map((unit) => dropIn(unit, '[Service]\nMemorySwapMax=0\n')),
  ];
}
