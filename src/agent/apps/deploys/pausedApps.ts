import { joinNames } from '../../../core/model/format';
import type { AppRecord } from '../../cluster/appRecord';
import type { State } from '../../cluster/state';
import { jobsOf } from '../../jobs/definitions/describeJobs';
import { appsOfSite } from '../releases/keptPlans';

/** Names the apps of a site whose own pause keeps work from running. An app that joins a paused site has one that its owner did not ask for. */
export function warnOfPaused(state: Pick<State, 'apps'>, names: readonly string[]): string[] {
  const site = names.flatMap((name) => appsOfSite(state, name));
  const hasWork = (each: AppRecord): boolean =>
    jobsOf(each).length > 0 || Object.entries(each.scale).some(([type, count]) => type !== 'web' && count > 0);
  const paused = state.apps
    .filter((each) => site.includes(each.name) && each.modes?.areJobsOff === true && hasWork(each))
    .map(({ name }) => name);
  return paused.length === 0
    ? []
    : [
        `The scheduled jobs and workers of ${joinNames(paused, Infinity)} stay paused. To start them, turn them on in App Settings, or run: ${paused.map((name) => `deis jobs:on -a ${name}`).join(' && ')}`,
      ];
}
