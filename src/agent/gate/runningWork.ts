/** Workers and jobs act on restored rows as if they were new. A staging copy would send production's mail. */
import { runningScale } from '../../core/model/apps/modes';
import { joinNames } from '../../core/model/format';
import type { Agent, Rule } from '../apps/agent';
import { appsOfSite } from '../apps/releases/keptPlans';
import type { AppRecord } from '../cluster/appRecord';
import { readReported } from '../cluster/peers';
import { readRelease } from '../cluster/releaseRecord';
import { readState, type State } from '../cluster/state';
import { describeJobs } from '../jobs/definitions/describeJobs';

async function describeWork({ peers }: Agent, state: State, app: AppRecord): Promise<string[]> {
  const jobs = describeJobs(state, app, Date.now());
  const types = Object.entries(runningScale(app.scale, app.modes)).flatMap(([type, count]) => (count > 0 ? type : []));
  const work = [
    ...(jobs.some(({ schedules }) => schedules.length > 0) ? ['scheduled jobs'] : []),
    ...(types.some((type) => type !== 'web') ? ['workers'] : []),
  ];
  const isEnding =
    jobs.some(({ runningSince }) => runningSince !== undefined) ||
    readReported(peers).containers.some((each) => each.app === app.name && each.type !== 'web');
  if (work.length === 0 && isEnding) work.push('a paused worker or job that has not ended yet');
  const scheduler = types.includes('web') ? (await readRelease(app.releases[0])).build?.scheduler : undefined;
  return scheduler === undefined ? work : [...work, `${scheduler} in its web processes, which no pause stops`];
}

export const workRuns: Rule = async (agent, { old, restore }) => {
  // Restore Cluster loads an app's rows before it has a release, and pauses the apps itself.
  if (restore === undefined || restore.isUndo || old.restore?.stage === 'data') return [];
  const state = await readState();
  const site = appsOfSite(state, old.name);
  const facts = [];
  const sentences = [];
  for (const app of state.apps.filter(({ name }) => site.includes(name))) {
    const work = await describeWork(agent, state, app);
    facts.push(...work.map((detail) => ({ name: app.name, detail })));
    if (work.length > 0) sentences.push(`${app.name} has ${joinNames(work)}.`);
  }
  if (facts.length === 0) return [];
  return [{ text: `${sentences.join(' ')} That work would act on the restored rows, and may send mail again.`, facts }];
};
