/**
 * Each health check leaks a few bytes in containerd's shim, which only the end of the process frees. So the leader replaces an app's web
 * processes after many checks, in the way of Restart App.
 */

import { Readable } from 'node:stream';
import { isAboutData, withoutDismissed } from '../../core/model/checks';
import type { Agent } from '../apps/agent';
import { restart } from '../apps/appStreams';
import { checkOf } from '../apps/serviceSpec';
import { lookAtFiles } from '../checks/look';
import { nodesOfRelease, processesOn, releaseOf } from '../checks/processes';
import { warningsOf } from '../checks/warnings';
import { readApp, readRelease, type AppRecord } from '../cluster/records';
import { NANOSECONDS } from '../docker/containers';
import { LISTENER_CHECK_SECONDS } from '../health/checkSpec';
import { passes } from '../health/healthWatch';
import type { Stream } from '../stream';
import { DAY, HOUR, now, SECOND } from '../system/timing';
import { findChange } from '../upkeep/turn';

/** At up to 50 bytes each, these are 15 MB. A health path has as many in two weeks. */
const MAX_CHECKS = 300_000;
const NOTE = '[deis] The web processes were replaced, to free the memory that their health checks have left behind.';

const unattended = (): Stream => ({
  signal: new AbortController().signal,
  body: Readable.from([]),
  send: () => undefined,
  drained: () => Promise.resolve(),
});

/** No web process of the app is older. */
const startOf = ({ releases, restartedAt = 0 }: AppRecord): number =>
  Math.max(releases[0]?.createdAt ?? Infinity, restartedAt);

async function readLifetimeMs(app: AppRecord): Promise<number> {
  const interval = checkOf(app, await readRelease(app.releases[0]))?.interval;
  return MAX_CHECKS * (interval === undefined ? LISTENER_CHECK_SECONDS : interval / NANOSECONDS) * SECOND;
}

/** All web processes pass their check, and run on nodes that can tell what they have written. */
function isSettled(agent: Agent, app: AppRecord): boolean {
  const count = app.scale['web'] ?? 0;
  const processes = nodesOfRelease(agent, app).flatMap((address) => processesOn(agent, address, app));
  return count > 0 && processes.filter((each) => each.type === 'web' && passes(each)).length >= count;
}

/** A restart would erase an SQLite database or uploads on the processes' own disks. Rejects if a node can't tell. */
async function keepsData(agent: Agent, app: AppRecord): Promise<boolean> {
  await lookAtFiles(agent, app);
  return withoutDismissed(warningsOf(await readApp(app.name))).some(isAboutData);
}

export class ProcessRenewal {
  /** By app and start: when it is looked at again. */
  readonly #restsUntil = new Map<string, number>();

  constructor(private readonly agent: Agent) {}

  async run(): Promise<void> {
    const { agent } = this;
    const { view, peers } = agent;
    const { time } = peers;
    for (const [key, until] of this.#restsUntil) if (now() >= until) this.#restsUntil.delete(key);
    if (!view.isLeader || time === undefined) return;
    if (view.known.state.turn?.address !== undefined || findChange(agent) !== undefined) return;

    for (const app of view.known.state.apps) {
      const ageMs = time - startOf(app);
      const key = `${app.name} ${startOf(app)}`;
      if (ageMs < DAY || this.#restsUntil.has(key) || !isSettled(agent, app)) continue;
      this.#restsUntil.set(key, now() + HOUR);
      if (ageMs < (await readLifetimeMs(app)) || (await keepsData(agent, app))) continue;
      // If the new processes don't start, the old ones stay.
      this.#restsUntil.set(key, now() + DAY);
      await restart(agent, unattended(), { app: app.name, type: 'web' });
      agent.traffic.addLines(app, { process: 'deploy', version: releaseOf(app).version }, [NOTE]);
      return;
    }
  }
}
