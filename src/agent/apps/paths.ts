/** A path makes its target public. So it may lead only to an app that exists, and never to a later app of the same name. */
import type { AppPath } from '../../core/model/apps/appPaths';
import { ignoreMissingApp, noSuchApp, settingsOf, updateApp, withSettings } from '../cluster/appRecord';
import { readState } from '../cluster/state';
import { AgentError } from '../errors';
import type { Agent } from './agent';
import { withLock } from './changes/change';

export async function checkTargets(owner: string, paths: readonly AppPath[]): Promise<void> {
  const { apps } = await readState();
  for (const { prefix, app } of paths) {
    if (app === owner)
      throw new AgentError('invalidInput', `${owner} can't send ${prefix} to itself. Choose another app.`);
    if (!apps.some(({ name }) => name === app)) throw noSuchApp(app);
  }
}

/** It takes the app's lock, because a change that is under way would write the old settings back. */
export async function editPaths(
  agent: Agent,
  app: string,
  edit: (paths: readonly AppPath[]) => AppPath[],
  signal: AbortSignal,
): Promise<void> {
  await withLock(agent, { app, what: 'settings', signal }, () =>
    updateApp(app, (record) => withSettings(record, { paths: edit(settingsOf(record).paths) })),
  );
}

export async function removePathsTo(agent: Agent, target: string, signal: AbortSignal): Promise<void> {
  const owners = (await readState()).apps.filter((each) => settingsOf(each).paths.some(({ app }) => app === target));
  for (const { name } of owners)
    await editPaths(agent, name, (paths) => paths.filter(({ app }) => app !== target), signal).catch(ignoreMissingApp);
}

/** Call it before an app is created. A path outlives its target if it was set while that was being destroyed. */
export async function removeStalePaths(agent: Agent, target: string, signal: AbortSignal): Promise<void> {
  const { apps } = await readState();
  if (!apps.some(({ name }) => name === target)) await removePathsTo(agent, target, signal);
}
