/** A release that is made during a pause starts no worker, so only the end of the pause shows whether they work. */
import { CAUSE_LINES, LastLines } from '../../core/deploy/diagnosis/lastLines';
import type { Agent } from '../apps/agent';
import { countReady, explainEnd, watchFailures } from '../apps/changes/rollOut';
import { SecondTries } from '../apps/containers/secondTries';
import { applyService, listServices, listTasks, serviceTargets } from '../apps/containers/services';
import { readLastLines } from '../apps/logs/logs';
import { hideInError, printerOf } from '../apps/variables/hideOutput';
import { readApp, type AppRecord } from '../cluster/appRecord';
import { readRelease } from '../cluster/releaseRecord';
import { patiently } from '../docker/api';
import { AgentError } from '../errors';
import type { Stream } from '../stream';
import { every, MINUTE } from '../system/timing';

const START_MINUTES = 3;

/** Creates the missing services as the leader would, unless a change has the lock. The record is read last, so none is outdated. */
async function startWorkers(name: string) {
  const services = await listServices(name);
  const app = await readApp(name);
  const targets = serviceTargets(app).filter(({ type }) => type !== 'web');
  if (app.change !== undefined || targets.length === 0) return { app, targets, tasks: [] };
  for (const target of targets.filter((each) => !services.some((service) => service.name === each.name)))
    await applyService(target, await readRelease(app.releases[0]), undefined);
  return { app, targets, tasks: await listTasks({ service: targets.map((target) => target.name) }) };
}

async function failure(agent: Agent, app: AppRecord, reason: string, id = ''): Promise<AgentError> {
  const last = new LastLines();
  if (id !== '') for (const { text } of await readLastLines(agent, { app: app.name, id }, CAUSE_LINES)) last.add(text);
  const message = `The pause has ended, but the workers of ${app.name} don't run. ${reason} Deploy a fix, or roll back.`;
  const data = await patiently(() => readRelease(app.releases[0]));
  return hideInError(new AgentError('unhealthy', message, last.lines), printerOf(agent.view.known.state, app, data));
}

/** Resolves with a warning if the workers can't start yet. @throws AgentError unhealthy */
export async function waitForResumed(agent: Agent, stream: Stream, name: string): Promise<string | undefined> {
  const secondTries = new SecondTries(false);
  let findFailure: ReturnType<typeof watchFailures> | undefined;
  for await (const waited of every(250, stream.signal)) {
    const { app, targets, tasks } = await patiently(() => startWorkers(name), stream.signal);
    if (targets.length > 0 && app.change !== undefined)
      return `The workers of ${name} start when its ${app.change.job} has ended.`;
    const { ready, total, isDone } = countReady(targets, tasks);
    if (isDone) break;
    if (findFailure === undefined) stream.send({ event: 'step', step: 'start', text: 'Waiting for the workers' });
    findFailure ??= watchFailures(agent, tasks);
    const failed = await findFailure(tasks);
    if (failed !== undefined && !secondTries.grant(failed))
      throw await failure(agent, app, explainEnd(failed), failed.containerId);
    if (waited > START_MINUTES * MINUTE)
      throw await failure(agent, app, `Only ${ready} of ${total} have started within ${START_MINUTES} minutes.`);
  }
  return undefined;
}
