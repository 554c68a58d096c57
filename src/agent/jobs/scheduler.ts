/** Any node may start a job that is due, and then holds a lease on it. The leader records what no node has started or finished. */
import type { Agent } from '../apps/agent';
import { isChangingMembers } from '../nodes/membership';
import { claimOnce } from '../cluster/once';
import { readApp } from '../cluster/appRecord';
import { newId, createRecord, update, upsert } from '../cluster/recordStore';
import { isUnderstood, readState, type State } from '../cluster/state';
import { CronRecord } from '../../protocol/jobs';
import { removeFromDocker } from '../docker/api';
import { AgentError, messageOf } from '../errors';
import type { Input } from '../../protocol';
import { Durations, log, repeat, SECOND, sleep, type Changes } from '../system/timing';
import { drainedMember, takesProcesses } from '../upkeep/placement';
import {
  checkRun,
  createRun,
  extendLease,
  readLeaseLeftMs,
  readUptime,
  removeOldRuns,
  removeRun,
  startRun,
  timeLimitFrom,
} from './container';
import {
  abandon,
  ABANDONED_MS,
  begin,
  findWaiting,
  finish,
  LEASE_MS,
  newRecord,
  renew,
  settle,
  type Facts,
  type Run,
} from './decisions';
import { jobsOf, type AppJob } from './definitions/describeJobs';

const RENEW_MS = 10 * SECOND;
/** How long a node waits for each node that is before it in a job's order. */
const STAGGER_MS = 5 * SECOND;

const factsOf = (state: State, { schedules }: AppJob, time: number): Facts => ({
  time,
  schedules,
  recoveredAt: state.cluster?.recoveredAt ?? 0,
});

/** This node's place in the order in which nodes try to start the job. Undefined if it should start none. */
function rankFor({ view, peers, address }: Agent, job: AppJob): number | undefined {
  const { members, state } = view.known;
  const usable = members
    .filter((member) => takesProcesses(member) && member !== drainedMember(members, state.turn))
    .map((member) => member.address)
    .filter((node) => peers.answers(node) && peers.lastReport(node)?.isFull !== true)
    .sort();
  if (!usable.includes(address)) return undefined;
  return (usable.indexOf(address) + Number.parseInt(job.id.slice(-4), 16)) % usable.length;
}

class Runner {
  /** The ids of the runs that are being prepared. */
  readonly starting = new Set<string>();
  readonly #busy = new Set<string>();
  readonly #waiting = new Durations();

  constructor(private readonly agent: Agent) {}

  run(): void {
    const { view, peers, address } = this.agent;
    const { state } = view.known;
    for (const { id, app, run } of state.cron ?? [])
      if (run?.node === address) this.#inBackground({ id, app }, () => this.#supervise(id, run));

    const time = view.hasQuorum ? peers.time : undefined;
    const waiting = state.apps.flatMap(jobsOf).filter((job) => {
      const record = state.cron?.find(({ id }) => id === job.id);
      return time !== undefined && record !== undefined && findWaiting(record, factsOf(state, job, time)) !== undefined;
    });
    const ids = waiting.map(({ id }) => id);
    // Forgets the jobs that no longer wait.
    this.#waiting.longerThan(0, ids);
    for (const job of waiting) {
      const rank = rankFor(this.agent, job);
      if (rank !== undefined && this.#waiting.longerThan(rank * STAGGER_MS, ids).includes(job.id))
        this.#inBackground(job, () => this.#start(job));
    }
  }

  /** A slow start of one job must not delay the lease of another. */
  #inBackground({ id, app }: Pick<AppJob, 'id' | 'app'>, work: () => Promise<void>): void {
    if (this.#busy.has(id)) return;
    this.#busy.add(id);
    void work()
      .catch(async (error: unknown) => {
        log(`A scheduled job of ${app}: ${messageOf(error)}`);
        await sleep(3 * SECOND);
      })
      .finally(() => this.#busy.delete(id));
  }

  async #start(seen: AppJob): Promise<void> {
    const { view, peers, images, address } = this.agent;
    // Recover Quorum marks the records as recovered only at its end.
    if (isChangingMembers()) return;
    const state = await readState();
    const { time } = peers;
    const app = state.apps.find(({ name }) => name === seen.app);
    const job = app && jobsOf(app).find(({ id }) => id === seen.id);
    const record = state.cron?.find(({ id }) => id === seen.id);
    if (time === undefined || app === undefined || job === undefined || record === undefined) return;
    const facts = factsOf(state, job, time);
    const waiting = findWaiting(record, facts);
    if (waiting === undefined || !images.stored.has(app.releases[0]?.tag ?? '')) return;

    const id = newId();
    this.starting.add(id);
    try {
      // The container comes first, so that a node that can't create it leaves the run to another node.
      await createRun(id, app, job, waiting.dueAt);
      const uptime = await readUptime();
      const run = { id, node: address, startedAt: time, stopAtUptime: timeLimitFrom(uptime), renewals: 0 };
      const claimed = await claimOnce(job.id, CronRecord, (stored) => begin(stored, facts, waiting.dueAt, run));
      if (claimed === undefined) {
        await removeRun(id);
        return;
      }
      await extendLease(id, uptime);
      await startRun(id);
      await view.refresh();
    } finally {
      this.starting.delete(id);
    }
  }

  /** It keeps nothing in memory, so a restarted agent continues where the last one stopped. */
  async #supervise(jobId: string, run: Run): Promise<void> {
    const result = await checkRun(run);
    if (result !== undefined) {
      const endedAt = this.agent.peers.time ?? Date.now();
      await update(jobId, CronRecord, (record) => finish(record, run, { ...result, endedAt }));
    } else if ((await readLeaseLeftMs(run.id)) <= LEASE_MS - RENEW_MS) {
      const uptime = await readUptime();
      const renewed = await claimOnce(jobId, CronRecord, (record) => renew(record, run));
      if (renewed !== undefined) await extendLease(run.id, uptime);
    }
  }
}

const leaseKey = ({ id, renewals }: Run): string => `${id} ${renewals}`;

async function keepRecords({ view, peers }: Agent, leases: Durations): Promise<void> {
  const { state } = view.known;
  const records = state.cron ?? [];
  // Every node measures this, so that a new leader does not have to start over.
  const abandoned = leases.longerThan(
    ABANDONED_MS,
    records.flatMap(({ run }) => (run !== undefined && view.hasQuorum ? leaseKey(run) : [])),
  );
  const { time } = peers;
  if (!view.isLeader || time === undefined) return;
  const jobs = state.apps.flatMap(jobsOf);
  for (const job of jobs) {
    const facts = factsOf(state, job, time);
    const record = records.find(({ id }) => id === job.id);
    if (record === undefined) await createRecord(job.id, newRecord(job.id, job.app, facts));
    else if (settle(record, facts) !== record) await update(job.id, CronRecord, (stored) => settle(stored, facts));
  }
  for (const { id, run } of records) {
    if (run !== undefined && abandoned.includes(leaseKey(run)))
      await update(id, CronRecord, (stored) => abandon(stored, run, time));
  }
  // A removal is not versioned, so it relies on a new read.
  if (findUnused(state).length > 0)
    for (const { id } of findUnused(await readState())) await removeFromDocker(`/configs/${id}`);
}

/** A job that a deploy has removed may finish its run. The job of a destroyed app may not. */
function findUnused(state: State): CronRecord[] {
  if (!isUnderstood(state)) return [];
  return (state.cron ?? []).filter((record) => {
    const app = state.apps.find(({ name }) => name === record.app);
    if (app?.releases[0] === undefined) return true;
    return record.run === undefined && !jobsOf(app).some(({ id }) => id === record.id);
  });
}

/** `hints` announces changes of the records. */
export function startScheduler(agent: Agent, hints: Changes): void {
  const runner = new Runner(agent);
  const leases = new Durations();
  const run = (): Promise<void> => {
    runner.run();
    return Promise.resolve();
  };
  repeat('scheduled jobs', SECOND, run, hints);
  repeat('job records', 2 * SECOND, () => keepRecords(agent, leases), hints);
  repeat('job containers', 60 * SECOND, () => removeOldRuns(agent.view, runner.starting), hints);
}

/** Run Scheduled Job Now. A node starts the run in the same way as one that is due. */
export async function requestRun({ view, peers }: Agent, { app, name, requestId }: Input<'requestRun'>): Promise<void> {
  const job = jobsOf(await readApp(app)).find((each) => each.name === name);
  if (job === undefined) throw new AgentError('notFound', `${app} has no such scheduled job.`);
  const facts = factsOf(view.known.state, job, peers.time ?? Date.now());
  await upsert(job.id, CronRecord, newRecord(job.id, app, facts), (record) => {
    if (record.request?.id === requestId) return record;
    if (record.run !== undefined || record.request?.at !== undefined)
      throw new AgentError('busy', `${name} of ${app} is already running. Try again when it has finished.`);
    return { ...settle(record, facts), request: { id: requestId, at: facts.time } };
  });
}
