/** What the three processes of a Redis take on the node of its primary. */
import assert from 'node:assert/strict';
import { REDIS_MEMORY_MB, reservedMbOf } from '../../../src/core/model/data/redis';
import { REDIS_HOST } from '../../../src/protocol/redis';

interface Login {
  readonly port: number;
  readonly password: string;
}

const STUCK = '50 clients that do not read it';
const PARTS = ['proxy', 'relay', 'server'];
const show = (property: string): string =>
  `for part in ${PARTS.join(' ')}; do systemctl show --value -p ${property} "deis-redis-$part-*"; done`;

/** Prints the most anonymous memory that each process had while `load` ran, in MB, and then how often each has been restarted. */
const watching = (load: string): string => `files=$(${show('MainPID')} | sed 's|.*|/proc/&/status|')
(${load}) > /dev/null & load=$!
while kill -0 $load 2> /dev/null; do grep -h RssAnon $files | tr '\\n' ' '; echo; sleep 0.02; done > /srv/memory
wait $load
awk '{ for (i = 1; i <= 3; i++) if ($(3 * i - 1) > kb[i]) kb[i] = $(3 * i - 1) } END { print kb[1] / 1024, kb[2] / 1024, kb[3] / 1024 }' /srv/memory
${show('NRestarts')}`;

/** The loads go through the node's own proxy. The Redis must have had none yet. */
export async function takeRedisMemory(shell: (script: string) => Promise<string>, { port, password }: Login) {
  const benchmark = `valkey-benchmark -h ${REDIS_HOST} -p ${port} -a ${password}`;
  const askOnly = `exec 3<> /dev/tcp/${REDIS_HOST}/${port}; printf "AUTH ${password}\\nGET key:__rand_int__\\n" >&3; sleep 4`;
  const memoryMb = REDIS_MEMORY_MB.usual;
  const largest = Math.floor((memoryMb * 2 ** 20) / 5);
  const loads = {
    idle: 'sleep 1',
    '50 clients': `${benchmark} -t set,get -c 50 -n 100000`,
    '900 clients': `${benchmark} -t set,get -c 900 -n 50000`,
    'the largest value': `${benchmark} -t set -c 1 -n 5 -d ${largest}; ${benchmark} -t get -c 5 -n 100`,
    [STUCK]: `for i in $(seq 50); do bash -c '${askOnly}' & sleep 0.05; done; wait`,
  };
  const rows = [];
  for (const [name, load] of Object.entries(loads)) {
    const [proxy = NaN, relay = NaN, server = NaN, ...restarts] = (await shell(watching(load)))
      .split(/\s+/)
      .map(Number);
    assert.deepEqual(restarts, [0, 0, 0], `A process was restarted with ${name}.`);
    rows.push({
      name: `Memory of a Redis: ${name}`,
      value: proxy + relay + server,
      unit: 'MB',
      // The buffers of clients have a limit of their own in the server.
      limit: name === STUCK ? undefined : reservedMbOf({ memoryMb }),
      note: `proxy: ${proxy.toFixed(1)}; relay: ${relay.toFixed(1)}; server: ${server.toFixed(1)}`,
    });
  }
  return rows;
}
