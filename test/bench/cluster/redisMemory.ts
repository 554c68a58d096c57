/** What the three processes of a Redis take on the node of its primary. */
import { REDIS_MEMORY_MB } from '../../../src/core/defaults/redis';
import { reservedMbOf } from '../../../src/core/model/data/redis';
import { REDIS_HOST } from '../../../src/protocol/redis';
import { notesOf } from './figures';

interface Login {
  readonly port: number;
  readonly password: string;
}

const noted = notesOf('redis memory');
const STUCK = '50 clients that do not read it';
const LARGEST = 'the largest value';
/** These fill the buffers of clients, which are not reserved. */
const RECORDED_MB: Readonly<Record<string, number>> = { [LARGEST]: 108, [STUCK]: 95 };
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

/** The loads go through the node's own proxy. They leave a large value behind. */
export async function takeRedisMemory(shell: (script: string) => Promise<string>, { port, password }: Login) {
  const benchmark = `valkey-benchmark -h ${REDIS_HOST} -p ${port} -a ${password}`;
  const askOnly = `exec 3<> /dev/tcp/${REDIS_HOST}/${port}; printf "AUTH ${password}\\nGET key:__rand_int__\\n" >&3; sleep 4`;
  const memoryMb = REDIS_MEMORY_MB.usual;
  const largest = Math.floor((memoryMb * 2 ** 20) / 5);
  // Buffers count as used memory, so more writes at once would be refused.
  const loads = {
    idle: 'sleep 1',
    '50 clients': `${benchmark} -t set,get -c 50 -n 20000`,
    '900 clients': `${benchmark} -t get -c 900 -n 20000`,
    [LARGEST]: `${benchmark} -t set -c 1 -n 1 -d ${largest}; ${benchmark} -t get -c 5 -n 30`,
    [STUCK]: `for i in $(seq 50); do bash -c '${askOnly}' & sleep 0.05; done; wait`,
  };
  const rows = [];
  for (const [name, load] of Object.entries(loads)) {
    // A load that fails gives an invalid row, and the other figures are still taken.
    const output = noted(name, await shell(watching(load)).catch(String));
    const [proxy = NaN, relay = NaN, server = NaN, ...restarts] = output.split(/\s+/).map(Number);
    rows.push({
      name: `Memory of a Redis: ${name}`,
      value: restarts.every((count) => count === 0) ? proxy + relay + server : NaN,
      unit: 'MB',
      ...(name in RECORDED_MB ? { recorded: RECORDED_MB[name] } : { limit: reservedMbOf({ memoryMb }) }),
      note: `proxy: ${proxy.toFixed(1)}; relay: ${relay.toFixed(1)}; server: ${server.toFixed(1)}; restarts: ${restarts.join()}`,
    });
  }
  return rows;
}
