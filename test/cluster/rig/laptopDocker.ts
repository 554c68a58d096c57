import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { Group, IS_V2 } from '../../../src/agent/limits/groups';
import { MB } from '../../../src/core/model/measures';

/** Docker Desktop takes half of a laptop's 8 GB, of which its kernel keeps a part. */
const TOTAL_BYTES = 3900 * MB;
/** An estimate for Docker Desktop's own programs and for the kernel's tables. */
const OWN_BYTES = 400 * MB;

const FOLDER = '/run/rig/laptop';
/** The rig's Docker sees /run as /outside. */
const DOCKER = `#!/bin/sh
[ "$1" != run ] || { shift; set -- run --volume=/outside/rig/laptop/meminfo:/proc/meminfo:ro "$@"; }
exec /run/rig/bin/docker "$@"
`;

/**
 * The nodes that this process creates from now on get a Docker of 4 GB. The kernel limits them to that together, and their
 * /proc/meminfo follows what they really use. Gives a function that lifts the limit.
 */
export function useLaptopDocker(): () => void {
  const name = `${readFileSync('/run/rig/group', 'utf8').trim()}/docker`;
  mkdirSync(`/sys/fs/cgroup/${IS_V2 ? '' : 'memory/'}${name}`, { recursive: true });
  const containers = new Group(name);
  const setLimit = (bytes: number): void => containers.write(IS_V2 ? 'memory.max' : 'memory.limit_in_bytes', bytes);

  function update(flag = 'r+'): void {
    const free = Math.max(0, TOTAL_BYTES - OWN_BYTES - containers.usedBytes());
    const sizes = { MemTotal: TOTAL_BYTES, MemFree: free, MemAvailable: free, SwapTotal: 0, SwapFree: 0 };
    // The file keeps its length, so that a reader never finds it empty.
    const lines = Object.entries(sizes).map(([key, bytes]) => `${key}:${(bytes / 1024).toFixed().padStart(12)} kB\n`);
    writeFileSync(`${FOLDER}/meminfo`, lines.join(''), { flag });
  }

  setLimit(TOTAL_BYTES - OWN_BYTES);
  assert.equal(containers.memoryLimit(), TOTAL_BYTES - OWN_BYTES);
  mkdirSync(FOLDER, { recursive: true });
  // The nodes of an earlier test file may be reading it.
  update(existsSync(`${FOLDER}/meminfo`) ? 'r+' : 'w');
  writeFileSync(`${FOLDER}/docker`, DOCKER, { mode: 0o755 });
  process.env['PATH'] = `${FOLDER}:${process.env['PATH']}`;
  const timer = setInterval(update, 50).unref();
  return () => {
    clearInterval(timer);
    setLimit(Number.MAX_SAFE_INTEGER);
  };
}
