import * as vscode from 'vscode';
import { platformNameOf, type PlatformName } from '../../core/model/cluster/cluster';
import { ClusterError, isCancelled } from '../../core/model/errors';
import type { Choices } from '../../core/model/cluster/requests';
import { type ProviderName, isOnComputer } from '../../core/model/machines/providers';
import type { Operator } from '../../core/operator';
import { showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { readSetting } from '../settings';
import { PLATFORM_ITEMS, platformsOf, providerItems, toPlace, type Hosting } from './places';
import { pick, type Outcome } from '../wizard';

export const TITLE = 'Create Cheap Cluster';

/** A place, and what it offers. */
export interface Site {
  readonly place: Hosting;
  readonly choices: Choices;
}

/**
 * Asks where, and for the platform if there is a choice. `before` is preselected, and for another provider the platform of `preferred`.
 * With `isGiven`, `before` is taken without a question, unless Docker is missing for it. Undefined: the user cancelled.
 */
export async function askForPlace(
  operator: Operator,
  before: Hosting,
  preferred: Hosting,
  isGiven = false,
): Promise<Site | undefined> {
  let dockerProblem: string | undefined;
  let place = isGiven ? before : await askWhere(before, preferred);
  while (place !== undefined) {
    try {
      const choices = await findChoices(operator, place);
      return choices && { place, choices };
    } catch (error) {
      if (!isOnComputer(place) || !ClusterError.is(error) || isCancelled(error)) throw error;
      dockerProblem = error.message;
    }
    // The list cuts off a long text. The user may start Docker and choose it again.
    const options = { modal: true, detail: dockerProblem };
    await showWarning("Can't create a cluster on this computer", options);
    place = await askWhere(place, preferred, dockerProblem);
  }
  return undefined;
}

async function askWhere(before: Hosting, preferred: Hosting, dockerProblem?: string): Promise<Hosting | undefined> {
  for (let { provider } = before; ;) {
    const where: Outcome<ProviderName> = await pick({
      title: TITLE,
      placeholder: 'Where do you want to create the cluster?',
      items: providerItems(readSetting('practice.catalogue'), dockerProblem),
      active: (value) => value === provider,
    });
    if (typeof where !== 'object') return undefined;
    provider = where.value;
    const platforms = platformsOf(provider);
    if (platforms.length === 1) return toPlace(provider, platforms[0]);
    const preselected = provider === before.provider ? platformNameOf(before) : (preferred.platform ?? platforms[0]);
    const platform = await pick<PlatformName>({
      title: `${TITLE}: Platform`,
      isFollowUp: true,
      placeholder: 'Which platform do you want to run your apps on?',
      items: platforms.map((name) => PLATFORM_ITEMS[name]),
      active: (name) => name === preselected,
    });
    if (platform !== 'back') return platform && toPlace(provider, platform.value);
  }
}

/** Loads the available regions and sizes. Asks for the token if it is missing; undefined if the user enters none. */
async function findChoices(operator: Operator, place: Hosting): Promise<Choices | undefined> {
  const title = isOnComputer(place) ? 'Checking Docker' : 'Loading regions and sizes';
  const read = (): Promise<Choices> =>
    withProgress(title, ({ signal }) => operator.clusters.choices(place.provider, signal, place.platform));
  try {
    return await read();
  } catch (error) {
    if (!ClusterError.is(error, 'tokenMissing')) {
      throw error;
    }
  }
  await vscode.commands.executeCommand('deis.token.set');
  try {
    return await read();
  } catch (error) {
    if (ClusterError.is(error, 'tokenMissing')) {
      return undefined; // The user entered no token.
    }
    throw error;
  }
}
