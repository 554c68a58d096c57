import { runningScale } from '../../core/model/apps/modes';
import type { AppRecord } from '../cluster/appRecord';
import type { Reported } from '../cluster/peers';
import type { App, Incident } from '../../protocol';
import { recentEnds } from '../../protocol/recentEnds';

/** Newest first. The time is compared too, because a failed deploy has the same version as the next release. */
export const incidentsOfRelease = ({ name, releases: [release] }: AppRecord, { incidents }: Reported): Incident[] =>
  incidents
    .filter(({ app, version, at }) => app === name && version === release?.version && at >= release.createdAt)
    .sort((a, b) => b.at - a.at);

export function describeHealth(record: AppRecord, reported: Reported): Pick<App, 'incidents' | 'isFailing'> {
  const { name, scale, modes } = record;
  const incidents = incidentsOfRelease(record, reported);
  const isFailing = Object.entries(runningScale(scale, modes)).some(([type, count]) => {
    const own = reported.containers.filter((each) => each.app === name && each.type === type);
    if (count === 0 || own.some(({ state, health }) => state === 'up' && health !== 'failing')) return false;
    return own.some(({ health }) => health === 'failing') || recentEnds(incidents, name, type, Date.now()).length > 0;
  });
  return {
    isFailing,
    incidents: incidents.filter((each) => incidents.find(({ kind }) => kind === each.kind) === each),
  };
}
