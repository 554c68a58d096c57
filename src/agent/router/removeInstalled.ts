/** Removes the owner's certificates together with their keys. */
import { installedName, type InstalledRecord } from '../cluster/installedRecord';
import { readState, type State } from '../cluster/state';
import { removeFromDocker } from '../docker/api';
import { isNeeded } from './installed';

export const installedOf = ({ installed = [] }: State, app: string): InstalledRecord[] =>
  installed.filter((record) => record.app === app);

export async function removeAll(records: readonly InstalledRecord[]): Promise<void> {
  for (const record of records) await removeFromDocker(`/configs/${installedName(record)}`);
}

export const removeInstalledOf = async (app: string): Promise<void> => removeAll(installedOf(await readState(), app));

/** Call it after a change of the app's domains or certificates, so that no key stays without a use. */
export async function removeUnusedInstalled(app: string): Promise<void> {
  const state = await readState();
  await removeAll(installedOf(state, app).filter((record) => !isNeeded(state, record)));
}
