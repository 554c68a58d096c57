/** Runs in the rig, and prints the rows of the bench as JSON. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { createRepository } from '../../cluster/git/userGit';
import { image, nodesOf } from '../../cluster/rig/nodes';
import { context, sharedCluster } from '../../cluster/rig/window';
import { aliasAt, filesOfShop, MB, pipeThrough } from '../../cluster/terminal/shell';
import { inNode } from './contender';
import { median, SUM_ANONYMOUS } from './figures';
import { openPlainLogin } from './plainLogin';

const ROUNDS = 5;
const PAUSE_MS = 5_000;

await image.build();
const cluster = await sharedCluster('benchraw', { instances: 3 });
const { id, operator } = cluster;
const { key, git, commitFiles, addRemote } = await createRepository(cluster, 'pipe');
await addRemote();
await operator.git.setRight(id, key.fingerprint, true, context.signal);
await commitFiles(filesOfShop('page', false));
assert.match(await git('push', 'deis', 'main'), /Released/);
const [node = assert.fail()] = await nodesOf(id);
const login = await openPlainLogin(cluster, node);
operator.dispose();

const tag = await inNode(node, 'docker', 'ps', '--latest', '--filter=label=deis.app=pipe', '--format={{.Image}}');
const ours = [...aliasAt(node.address).command, 'run', '-a', 'pipe', '--raw', 'cat'];
const plain = [...login, `sudo docker run --rm --interactive --log-driver=none --entrypoint=cat ${tag}`];
const input = randomBytes(200 * MB);

/** Gives the megabytes a second, with the login and the container's start. */
async function carry(command: readonly string[], bytes: Buffer, pause?: Promise<void>): Promise<number> {
  const start = performance.now();
  const { stdout, stderr, code } = await pipeThrough(command, bytes, pause);
  const seconds = (performance.now() - start) / 1000;
  assert.deepEqual([code, stdout.equals(bytes)], [0, true], `${stderr}`);
  return bytes.length / MB / seconds;
}

const readMemory = async (): Promise<number> => Number(await inNode(node, 'sh', '-c', SUM_ANONYMOUS));

/** The most that all processes of the node have taken. */
async function measureMemory(megabytes: number): Promise<number> {
  const carried = { isDone: false };
  const carrying = carry(ours, input.subarray(0, megabytes * MB), sleep(PAUSE_MS)).finally(
    () => (carried.isDone = true),
  );
  let most = 0;
  while (!carried.isDone) most = Math.max(most, await readMemory());
  await carrying;
  return most;
}

const idle = await readMemory();
const small = await measureMemory(20);
const large = await measureMemory(200);
const rounds: { ours: number; plain: number }[] = [];
while (rounds.length < ROUNDS) rounds.push({ ours: await carry(ours, input), plain: await carry(plain, input) });

const rate = median(rounds.map((round) => round.ours));
const plainRate = median(rounds.map((round) => round.plain));
const note = `200 MB through cat, the median of ${ROUNDS} rounds`;
const paused = `all its processes at their peak, with a reader that pauses for ${PAUSE_MS / 1000} s; ${idle.toFixed(0)} MB before`;
const rows = [
  { name: 'ssh and docker run', value: plainRate, unit: 'MB/s', note },
  { name: 'run --raw', value: rate, unit: 'MB/s', note },
  { name: 'run --raw, against ssh', value: rate / plainRate, unit: '×', recorded: 0.4, isMinimum: true },
  { name: "a node's memory during run --raw of 20 MB", value: small, unit: 'MB', note: paused },
  { name: "a node's memory during run --raw of 200 MB", value: large, unit: 'MB', limit: 1.15 * small, note: paused },
];
// The nodes end with the rig.
process.stdout.write(JSON.stringify(rows), () => process.exit());
