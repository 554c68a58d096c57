/** Runs in the rig, and prints the rows of the bench as JSON. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { DeployQuestions } from '../../../src/core/deploy/flow/shared/caller';
import { DATABASE_PORTS, POSTGRES_PROGRAMS, POSTGRES_SOCKETS } from '../../../src/protocol/database/server';
import { folderOf } from '../../cluster/apps/apps';
import { runPlan } from '../../cluster/deploy/firstDeploy';
import { createRepository } from '../../cluster/git/userGit';
import { waitForDatabase } from '../../cluster/rig/database';
import { image, nodesOf } from '../../cluster/rig/nodes';
import { context, sharedCluster } from '../../cluster/rig/window';
import { aliasAt, filesOfShop, pipeThrough } from '../../cluster/terminal/shell';
import { inNode } from './contender';
import { median, notesOf, secondsOf } from './figures';
import { openPlainLogin } from './plainLogin';
import { ratio, s, type Pair } from './ratio';

const ROUNDS = 7;
const SLOW_ROUNDS = 3;
const KEYS = 101;
const STATEMENTS = 10_000;

await image.build();
const cluster = await sharedCluster('benchcommands', { instances: 3 });
const { id, operator } = cluster;
const noted = notesOf('commands');

async function inTurns<T>(count: number, ours: () => Promise<T>, plain: () => Promise<T>): Promise<Pair<T>[]> {
  const pairs = [];
  while (pairs.length < count) pairs.push({ ours: await ours(), plain: await plain() });
  return noted('rounds', pairs);
}

const processes = { worker: { command: 'exec sleep 9999', count: 1 } };
const { folder } = folderOf({
  ...filesOfShop('page', false),
  'deis.jsonc': JSON.stringify({ apps: { site: { processes } } }),
});
let copies = 0;
const deployAs = (app: string, isCopy: boolean): Promise<number> => {
  const staging: DeployQuestions['staging'] = {
    usualAppOf: () => 'shop',
    appElsewhere: () => undefined,
    offer: () => Promise.resolve(isCopy),
    showPassword: () => void (copies += 1),
  };
  return secondsOf(() =>
    runPlan(cluster, app, folder, (_, work) => work({ ...context, write: () => undefined }), { staging }),
  );
};
await deployAs('shop', false);
let others = 0;
const stagings = await inTurns(
  SLOW_ROUNDS,
  () => deployAs(`other-${++others}`, true),
  () => deployAs(`other-${++others}`, false),
);
assert.equal(copies, SLOW_ROUNDS);

const { key, addRemote } = await createRepository(cluster, 'shop');
await addRemote();
await operator.git.setRight(id, key.fingerprint, true, context.signal);
const [first = assert.fail()] = await nodesOf(id);

const timeOf = (command: readonly string[], input = '', expected = /^/): Promise<number> =>
  secondsOf(async () => {
    const { stdout, stderr, code } = await pipeThrough(command, input);
    assert.deepEqual([code, expected.test(`${stdout}`)], [0, true], `${stdout}${stderr}`);
  });

const closings = { on: [] as number[], off: [] as number[] };
while (closings.on.length < SLOW_ROUNDS)
  for (const mode of ['on', 'off'] as const)
    closings[mode].push(await timeOf([...aliasAt(first.address).command, `maintenance:${mode} -a shop`]));
noted('maintenance', closings);

/** The seconds until a shell shows its prompt, and the milliseconds until a typed key appears. */
async function typeAt([program = '', ...words]: readonly string[]) {
  const child = spawn(program, ['-tt', ...words]);
  const closed = once(child, 'close');
  const output = child.stdout.setEncoding('utf8')[Symbol.asyncIterator]();
  const waitFor = async (text: string): Promise<void> => {
    for (let screen = ''; !screen.includes(text);) screen += (await output.next()).value ?? assert.fail(screen);
  };
  const prompt = await secondsOf(() => waitFor('# '));
  const keys = [];
  while (keys.length < KEYS) {
    child.stdin.write('x');
    keys.push(1000 * (await secondsOf(() => waitFor('x'))));
  }
  child.stdin.write('\rexit 0\r');
  while ((await output.next()).done !== true);
  await closed;
  return { prompt, key: median(keys) };
}

const listed = ['docker', 'service', 'inspect', 'shop_web', '--format={{.Spec.TaskTemplate.ContainerSpec.Image}}'];
const shell = `sudo docker run --rm -it --entrypoint=sh ${await inNode(first, ...listed)}`;
const login = await openPlainLogin(cluster, first);
const consoles = await inTurns(
  ROUNDS,
  () => typeAt([...aliasAt(first.address).command, 'console -a shop sh']),
  () => typeAt([...login, shell]),
);

await operator.databases.add(id, 'shop', context);
const { primary } = await waitForDatabase(cluster);
const node = (await nodesOf(id)).find(({ name }) => name === primary) ?? assert.fail();
const psql = `sudo ${POSTGRES_PROGRAMS}/psql -X -h${POSTGRES_SOCKETS} -p${DATABASE_PORTS.postgres} -Upostgres -f- app_shop`;
const plainPsql = [...(await openPlainLogin(cluster, node)), psql];
operator.dispose();
const runSql = (rounds: number, sql: string) =>
  inTurns(
    rounds,
    () => timeOf([...aliasAt(node.address).command, 'pg:psql -a shop'], sql, /42/),
    () => timeOf(plainPsql, sql, /42/),
  );
const queries = await runSql(ROUNDS, 'SELECT 6 * 7;\n');
const scripts = await runSql(SLOW_ROUNDS, 'SELECT 6 * 7;\n'.repeat(STATEMENTS));

const partOf = (part: 'prompt' | 'key') =>
  consoles.map(({ ours, plain }) => ({ ours: ours[part], plain: plain[part] }));
const ms = (value: number): string => `${value.toFixed(2)} ms`;
/** These are no ratios, and a computer may be half as fast as the one that they were recorded on. */
const inSeconds = (name: string, times: number[], recorded: number) => ({
  name,
  value: median(times),
  unit: 's',
  recorded,
  margin: 2,
});
const rows = [
  ...ratio('console: the prompt', partOf('prompt'), { recorded: 1.7 }, s, 'ssh and docker run'),
  ...ratio('console: a typed key', partOf('key'), { recorded: 3.9 }, ms, 'ssh and docker run'),
  ...ratio('pg:psql: one query', queries, { recorded: 4.4 }, s, 'ssh and psql'),
  ...ratio(`pg:psql: ${STATEMENTS} queries`, scripts, { recorded: 3.2 }, s, 'ssh and psql'),
  ...ratio('a staging copy', stagings, { recorded: 0.76 }, s, 'a first deploy'),
  inSeconds('maintenance:on, until the worker has ended', closings.on, 2.7),
  inSeconds('maintenance:off, until the worker runs', closings.off, 5.3),
];
// The nodes end with the rig.
process.stdout.write(JSON.stringify(rows), () => process.exit());
