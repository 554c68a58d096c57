/** The proposals that are judged before the change itself is known in full. */
import type { Input, Result } from '../../../protocol';
import type { Agent } from '../agent';
import { withChanges, type Changes } from './appChanges';
import type { ChangeKind } from '../releases/changeKind';
import { withRestart } from '../releases/releases';
import { withVariables } from '../variables/databaseVariables';
import { newAppRecord, readApp, type AppRecord } from '../../cluster/appRecord';
import { readRelease, type ReleaseData } from '../../cluster/releaseRecord';
import { hasCode } from '../../errors';
import type { Stream } from '../../stream';
import { judge } from './gate';
import type { Proposal } from '../proposal';

/** A change that replaces all processes of the app. */
export const proposeRestart = (what: ChangeKind, old: AppRecord): Proposal => ({
  what,
  old,
  app: withRestart(old, Object.keys(old.scale)),
});

/** A deploy is judged in the same way before and after its build. */
export function proposeDeploy(
  { old, data }: { readonly old: AppRecord; readonly data: ReleaseData },
  changes: Changes | undefined,
  deploy: NonNullable<Proposal['deploy']>,
): Proposal {
  const { app } = proposeRestart('deploy', old);
  const after = withVariables(data, changes?.values ?? {})?.data ?? data;
  return { what: 'deploy', old, app: changes ? withChanges(app, changes) : app, data: { before: data, after }, deploy };
}

async function propose(planned: Input<'checkChange'>['apps'][number]): Promise<Proposal> {
  // A first deploy creates its app afterwards.
  const old = await readApp(planned.app).catch((error: unknown) => {
    if (hasCode(error, 'notFound')) return newAppRecord(planned.app);
    throw error;
  });
  switch (planned.kind) {
    case 'restart':
      return proposeRestart('restart', old);
    case 'scale':
      return { what: 'scale', old, app: { ...old, scale: { ...old.scale, ...planned.counts } } };
    case 'deploy': {
      const { changes, commit, tables } = planned;
      return proposeDeploy({ old, data: await readRelease(old.releases[0]) }, changes, { commit, tables });
    }
  }
}

export const checkChange = async (
  agent: Agent,
  stream: Stream,
  { apps }: Input<'checkChange'>,
): Promise<Result<'checkChange'>> => await judge(agent, stream, await Promise.all(apps.map(propose)));
