/** A folder that runs already, and is deployed under a second name, is usually a copy for staging. */
import path from 'node:path';
import { setModes } from '../../../apps/setModes';
import { suggestAppName } from '../../../model/apps/appRules';
import type { ClusterSnapshot } from '../../../model/cluster/snapshot';
import { describeOrigin } from '../../../model/deploys/origin';
import { buildOf } from '../../file/appFile';
import type { AppKeys } from '../../file/schema';
import { hasCommit } from '../../source/appOfFolder';
import type { Flow } from '../shared/flow';
import type { ComparedFile } from './proposeFile';

/** A site that has no release yet. */
interface Copy {
  readonly folder: string;
  readonly app: string;
  readonly first: AppKeys | undefined;
  readonly isDraft?: boolean;
}

const namesakeOf = (flow: Flow, folder: string): string | undefined =>
  suggestAppName(flow.plans.rules, path.basename(folder));

/** The running app that this window has deployed the folder as, that has its name, or that was built from the same place in its history. */
async function findOriginal(flow: Flow, cluster: ClusterSnapshot, copy: Copy) {
  const { folder, first, isDraft } = copy;
  const { id } = cluster;
  const build = first && buildOf(first);
  const top = await flow.parts.deps.deployTools.folders.placeInRepository(folder);
  const usual = flow.questions.staging?.usualAppOf(cluster, folder);
  const namesake = namesakeOf(flow, folder);
  return await flow.display.step(`Reading the apps of ${cluster.name}`, async (context) => {
    const all = await flow.apps.list(id, context.signal);
    const { password, areJobsOff } = all.find((each) => each.id === copy.app)?.modes ?? {};
    const isCopyProtected = password !== undefined && areJobsOff === true;
    const released = all.filter(({ structure }) => Object.keys(structure).length > 0);
    const running = await Promise.all(
      released.map(async ({ id: app }) => ({ app, ...(await flow.plans.read(id, app, context)) })),
    );
    for (const each of running) {
      const { app, plan, origin } = each;
      // Another Dockerfile of the folder makes another app, unless the file of the running one names it now.
      const isSameBuild = describeOrigin(origin && { ...origin, top }) === describeOrigin(build && { ...build, top });
      const isSameFile = plan?.isFromFile === true && isDraft !== true;
      if ((plan?.app ?? app) !== app || !(isSameBuild || isSameFile)) continue;
      if (app === usual || app === namesake) return { app, isCopyProtected };
      if (origin?.top === top && (await hasCommit(flow.parts.deps.deployTools, folder, each, context.signal)))
        return { app, isCopyProtected };
    }
    return undefined;
  });
}

/** The app as which the folder runs already, here or on another cluster. Only a user's draft is saved, so a program needs none. */
export async function findFirstCopy(flow: Flow, cluster: ClusterSnapshot | undefined, copy: Copy) {
  const { staging } = flow.questions;
  if (staging === undefined) return undefined;
  const original = cluster && (await findOriginal(flow, cluster, copy));
  if (original !== undefined) return { name: original.app, isHere: true };
  const name = staging.appElsewhere(cluster, copy.folder, namesakeOf(flow, copy.folder));
  return name === undefined ? undefined : { name, isHere: false };
}

/** Call it before anything is created. */
export async function wantsStaging(flow: Flow, cluster: ClusterSnapshot, compared: ComparedFile): Promise<boolean> {
  const { staging } = flow.questions;
  const { app, named, proposal } = compared;
  const [first] = named;
  if (staging === undefined || first?.name !== app || proposal.isReleased) return false;
  const original = await findOriginal(flow, cluster, { ...compared, first });
  // A new try of a copy asks no more.
  return original?.isCopyProtected === false && (await staging.offer({ cluster, app }, original.app));
}

/** The apps exist, and the cluster has their plan, so one password covers them all. An error stops the deploy before its first build. */
export async function protectCopy(flow: Flow, cluster: ClusterSnapshot, { app, named }: ComparedFile): Promise<void> {
  const { password, warnings } = await flow.display.step(`Protecting ${app}`, async (context) => {
    for (const { name } of named.slice(1)) await setModes(flow, cluster.id, name, { areJobsOff: true }, context);
    return await setModes(flow, cluster.id, app, { password: 'on', areJobsOff: true }, context);
  });
  if (password !== undefined) flow.questions.staging?.showPassword(app, password, warnings);
}
