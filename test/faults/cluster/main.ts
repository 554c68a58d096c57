/** Runs in the rig: `main MINUTES SEED`. Prints its figures as JSON, and its progress to stderr. docs/development/tests.md has the method. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../../src/core/model/errors';
import type { Container } from '../../../src/providers/local/containers';
import { QUEUE } from '../../cluster/observers/queue';
import {
  deletingData,
  setUpDatabaseServer,
  turnSynchronousModeOff,
  waitForFullTolerance,
} from '../../cluster/rig/database';
import { eventually } from '../../cluster/rig/eventually';
import { startJobWitness } from '../../cluster/rig/jobWitness';
import { readJournals } from '../../cluster/rig/journals';
import { docker, nodesOf } from '../../cluster/rig/nodes';
import { waitForRedis } from '../../cluster/rig/redis';
import { context, openCluster, openOperator, swarmSpec } from '../../cluster/rig/window';
import { startWriters, type Writers } from '../../cluster/rig/writers';
import { onMessage } from '../../onMessage';
import { createRandom, seedOf } from '../random.mjs';
import { begin, giveSmallDisks, KINDS, type Fault, type Kind } from './breakage';
import { disturbFailover, FAILOVER_FAULTS } from './failovers';
import { checkHealth } from './health';
import { APPS, Ledger, pathOf } from './ledger';
import { type Failure, Load } from './load';
import { countLosses } from './losses';
import { startServices } from './services';

const HEAL_MS = 5 * 60_000;
/** For the last router to learn what the others know. */
const ROUTE_MS = 30_000;

const [minutes = 0, seed = 1] = process.argv.slice(2).map(Number);
const say = (text: string): void => void process.stderr.write(`${text}\n`);

/** The faults have their own numbers, so that they don't depend on how many changes fit into a round. */
const faultNumbers = createRandom(seedOf(`${seed} faults`));
const changeNumbers = createRandom(seedOf(`${seed} changes`));
const pick = <T>(all: readonly T[], random: () => number = faultNumbers): T =>
  all[Math.floor(random() * all.length)] ?? assert.fail();

/** The first two rounds have every kind, and are the short form. */
const FIRST_ROUNDS: readonly (readonly Kind[])[] = [
  ['kill', 'full disk'],
  ['split', 'reboot'],
];

/** `cause` resolves when the trouble is over. */
interface Round {
  readonly name: string;
  readonly kinds: readonly string[];
  cause(): Promise<void>;
}

function planFaults(chosen: readonly Fault[]): Round {
  const holdMs = 10_000 + faultNumbers() * (minutes === 0 ? 15_000 : 45_000);
  const words = chosen.map(({ kind, node }) => `${kind} of ${describe(node)}`);
  return {
    name: `${words.join(', ')} for ${Math.round(holdMs / 1_000)} s`,
    kinds: chosen.map(({ kind }) => kind),
    async cause() {
      for (const { node } of chosen) load.broken.add(node.address);
      say(`       ${new Date().toISOString()} the faults begin`);
      const end = await begin(chosen, nodes);
      await sleep(holdMs);
      await end();
    },
  };
}

const planUpdate = (node: Container): Round => ({
  name: `Update Nodes on ${describe(node)}`,
  kinds: ['update'],
  async cause() {
    const report = onMessage((text) => text.includes('Reboot') && load.broken.add(node.address));
    const { updated } = await operator.updates.update(cluster.id, { ...context, report }, node.name);
    assert.deepEqual(updated, [node.name]);
  },
});

const planFailover = (kind: (typeof FAILOVER_FAULTS)[number]): Round => ({
  name: `${kind} of the primary of Redis`,
  kinds: [kind],
  async cause() {
    const { primary: name } = await waitForRedis(cluster, QUEUE);
    await disturbFailover(kind, {
      nodes,
      primary: nodes.find((node) => node.name === name) ?? assert.fail(),
      random: faultNumbers,
      onSplit: (apart) => apart.forEach(({ address }) => load.broken.add(address)),
    });
  },
});

/** Of four rounds, the third is planned work, and the fourth aims at a failover of Redis. */
function planRound(round: number, chosen: readonly Fault[]): Round {
  if (round % 4 === 2) return planUpdate(chosen[0]?.node ?? leader);
  if (round % 4 === 3) return planFailover(FAILOVER_FAULTS[Math.floor(round / 4) % 2] ?? assert.fail());
  return planFaults(chosen);
}

const describe = (node: Container): string =>
  `${node.name}${node === leader ? ' (leader)' : ''}${node.name === primary ? ' (primary)' : ''}`;

function chooseFaults(round: number, leader: Container, primary: Container | undefined): Fault[] {
  const kind = pick(KINDS);
  const kinds = FIRST_ROUNDS[round] ?? pick([[kind], [kind, kind], [kind, pick(KINDS)]]);
  const likely = pick([leader, pick(nodes)]);
  const first = primary === undefined ? likely : round < FIRST_ROUNDS.length ? primary : pick([primary, likely]);
  const second = pick(nodes.filter((node) => node !== first));
  return kinds.map((each, index) => ({ kind: each, node: index === 0 ? first : second }));
}

async function changeApps(stop: AbortSignal): Promise<void> {
  while (!stop.aborted) {
    const kind = pick(['deploy', 'deploy', 'config', 'domain'] as const, changeNumbers);
    await ledger.change(pick(APPS, changeNumbers), kind, (text) => say(`       ${text}`));
    // So that a change that fails at once is not repeated in a tight loop.
    await sleep(1_000);
  }
}

/** Gives the seconds from the end of the faults until the cluster is whole. */
async function runRound(round: Round): Promise<number> {
  const stop = new AbortController();
  const changing = changeApps(stop.signal);
  changing.catch(() => undefined);
  // The faults meet a change at any of its steps.
  await sleep(faultNumbers() * 5_000);
  await round.cause().finally(() => stop.abort());
  const ended = performance.now();
  await changing;
  leader = await eventually(() => checkHealth(cluster, nodes), HEAL_MS);
  const seconds = Math.round((performance.now() - ended) / 1_000);
  await eventually(() => ledger.check(routers), ROUTE_MS);
  await writers?.check();
  primary = writers && (await waitForFullTolerance(cluster)).primary;
  if (services) say(`       ${await services.check()}`);
  load.broken.clear();
  assert.deepEqual(load.wrong, []);
  witness.check();
  return seconds;
}

/** The short form has no time for a database, Redis or uploads. With FAULTS_ASYNCHRONOUS=1, a split of the primary must lose rows. */
async function startDatabase(): Promise<Writers | undefined> {
  if (minutes === 0) return undefined;
  await setUpDatabaseServer(cluster);
  if (process.env['FAULTS_ASYNCHRONOUS'] === '1') await turnSynchronousModeOff(cluster);
  return await startWriters(cluster);
}

/** The job must still run after the last fault. The short form has no time to wait for that, so any run will do. */
async function checkJob() {
  try {
    await witness.waitForRun(minutes === 0 ? 0 : Date.now());
    witness.check();
    const apps = await eventually(() => operator.apps.list(cluster.id, context.signal), ROUTE_MS);
    const [job] = apps.flatMap(({ jobs = [] }) => jobs);
    return { ...witness.count(scheduledAt), shownAsMissed: job?.missed?.count ?? 0 };
  } catch (error) {
    return { ...witness.count(scheduledAt), problem: messageOf(error) };
  }
}

/** Prints what the client saw, and what the routers have logged since. */
async function explainFailures(failures: readonly Failure[]): Promise<void> {
  for (const { text } of failures) say(`       ${text}`);
  for (const app of new Set(failures.map((failure) => failure.app))) {
    const since = Math.min(...failures.map(({ sentAt }) => sentAt));
    const filter = { since, until: Date.now(), text: 'GET /', lines: 200 };
    try {
      const { lines } = await operator.apps.searchLogs(cluster.id, app, filter, context);
      for (const { time, text } of lines) say(`       ${time} a router of ${app}: ${text}`);
    } catch (error) {
      say(`       The log of ${app} can't be read. ${messageOf(error)}`);
    }
  }
}

async function showJournals(): Promise<void> {
  const tasks = 'docker node ls; docker service ps --no-trunc $(docker service ls --quiet)';
  say((await docker(['exec', leader.container, 'sh', '-c', tasks]).catch(() => [])).join('\n'));
  say(await readJournals(nodes, 150));
}

const operator = await openOperator(`faults-${process.pid}`);
const cluster = openCluster(operator, (await operator.clusters.create(swarmSpec('faults'), context)).id);
const nodes = await nodesOf(cluster.id);
const routers = nodes.map(({ address }) => address);
await giveSmallDisks(nodes);
let leader = await eventually(() => checkHealth(cluster, nodes), HEAL_MS);
// Every fifth run lasts beyond the next due time, so that it would overlap if nothing prevented that.
const witness = await startJobWitness(nodes, ({ due }) => (new Date(due).getUTCMinutes() % 5 === 0 ? 70 : 20));
const ledger = new Ledger(cluster, witness.command);
await ledger.setUp();
const scheduledAt = Date.now();

const services = minutes === 0 ? undefined : await startServices(cluster, routers);
const writers = await startDatabase();
let primary = writers && (await waitForFullTolerance(cluster)).primary;
const load = new Load(routers, { apps: APPS, hostsOf: ledger.hostsOf, pathOf });
const rounds: {
  name: string;
  kinds: readonly string[];
  seconds?: number;
  pause?: number | undefined;
  problem?: string;
}[] = [];
const deadline = performance.now() + minutes * 60_000;
while (rounds.length < FIRST_ROUNDS.length || performance.now() < deadline) {
  const chosen = chooseFaults(
    rounds.length,
    leader,
    nodes.find(({ name }) => name === primary),
  );
  const round = planRound(rounds.length, chosen);
  say(round.name);
  const failedBefore = load.counts.failed;
  const start = Date.now();
  try {
    const seconds = await runRound(round);
    rounds.push({ ...round, seconds, pause: writers?.pauseSince(start) });
    say(`       ok: whole after ${seconds} s, ${load.counts.failed - failedBefore} failed requests`);
    say(`       ${witness.runs().length} runs of the job so far`);
    if (writers) say(`       ${writers.commits.length} rows so far, ${writers.pauseSince(start)} s without writes`);
  } catch (error) {
    rounds.push({ ...round, pause: writers?.pauseSince(start), problem: messageOf(error) });
    say(`       FAILED: ${messageOf(error)}`);
    await showJournals();
    // A further fault could make it more than two.
    break;
  } finally {
    await explainFailures(load.failures.slice(failedBefore));
  }
}
await load.stop();
writers?.stop();
await services?.stop();
const losses = await countLosses(cluster, nodes, { ledger, writers, services });
const job = await checkJob();
// A failure here must not lose the figures.
const destroyProblem = await operator.clusters.destroy(cluster.id, deletingData).then(() => undefined, messageOf);
await services?.stopBucket();
process.stdout.write(
  JSON.stringify({
    rounds,
    job,
    destroyProblem,
    requests: load.counts,
    changes: ledger.counts,
    losses,
  }),
  () => process.exit(),
);
