/** What the prompt needs of the apps that exist: their values, their warnings and the ends of their logs. */
import { isDeepStrictEqual } from 'node:util';
import { withoutDismissed } from '../../core/model/apps/checks';
import type { OperationContext } from '../../core/model/cluster/requests';
import { isCancelled } from '../../core/model/errors';
import type { FoundApp } from '../calls/findApp';
import { LOG_LINES, readEnd } from './logTool';
import { readIfExists } from './toolCall';

/** A prompt must stay short enough to be read before it is sent. */
const MAX_LOGS = 3;

/** It adds the other apps of the site to `names`, of which only the first ones get their log. */
export async function readSite(found: FoundApp, names: readonly string[], context: OperationContext) {
  const { core, cluster } = found;
  const { signal } = context;
  const rest = await core.plans.findRestOfSite(cluster.id, found.app, context);
  const listed = await core.apps.list(cluster.id, signal);
  const apps = [...new Set([...names, ...rest])];
  const readLog = (app: string) =>
    readEnd({ ...found, app }, LOG_LINES.fallback, signal).catch((error: unknown) => {
      if (isCancelled(error)) throw error;
      return undefined;
    });
  // The logs are read first, so that they have no value that is newer than those of the apps.
  const logs = await Promise.all(apps.slice(0, MAX_LOGS).map(readLog));
  const read = apps.map(async (app, index) => {
    const known = await readIfExists({ ...found, app }, signal);
    const texts = withoutDismissed(listed.find(({ id }) => id === app)?.warnings).map(({ text }) => `${app}: ${text}`);
    return known === undefined ? [] : [{ ...known, app, warnings: texts, log: logs[index]?.output }];
  });
  return (await Promise.all(read)).flat();
}

interface WithReleases {
  readonly app: string;
  /** The newest comes first. */
  readonly releases: readonly { readonly version: number; readonly values: object }[];
}

/** `needsCode`: a release that only changes variables does not count, because it can't replace a deploy that has failed. */
export function hasNewerRelease(
  now: readonly WithReleases[],
  before: readonly WithReleases[],
  needsCode: boolean,
): boolean {
  return now.some(({ app, releases }) => {
    const then = before.find((each) => each.app === app)?.releases[0]?.version ?? Infinity;
    return releases.some(
      ({ version, values }, index) =>
        version > then && (!needsCode || isDeepStrictEqual(values, releases[index + 1]?.values ?? values)),
    );
  });
}
