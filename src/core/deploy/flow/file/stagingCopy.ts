/** A folder that runs already, and is deployed under a second name, is usually a copy for staging. */
import { setModes } from '../../../apps/setModes';
import type { ClusterSnapshot } from '../../../model/cluster/snapshot';
import { buildOf } from '../../file/appFile';
import type { AppKeys } from '../../file/schema';
import { findScheduler } from '../../pack/packFolder';
import type { Scheduler } from '../shared/caller';
import type { Flow } from '../shared/flow';
import type { ComparedFile } from './proposeFile';
import { findSitesOfFolder, namesakeOf, originalsOf } from './sitesOfFolder';

/** A site that has no release yet. */
interface Copy {
  readonly folder: string;
  readonly app: string;
  readonly first: AppKeys | undefined;
  readonly isDraft?: boolean;
}

/** `isSettled`: an earlier try has made the copy already. */
async function findOriginal(flow: Flow, cluster: ClusterSnapshot, { folder, app, first, isDraft }: Copy) {
  const { staging } = flow.questions;
  const sites = await findSitesOfFolder(flow, cluster, {
    folder,
    build: first && buildOf(first),
    hasFile: isDraft !== true,
  });
  const own = sites.all.find(({ id }) => id === app);
  const { copyOf, modes } = own ?? {};
  if (copyOf !== undefined)
    return { app: copyOf, isSettled: modes?.password !== undefined && modes.areJobsOff === true };
  let [original] = originalsOf(sites, sites.sure);
  // An earlier try has asked already. If it has saved no file, its answer may have been yes.
  const isAnswered = isDraft !== true && own !== undefined && staging?.usualAppOf(cluster, folder) === app;
  if (original === undefined && sites.possible.length > 0 && !isAnswered)
    original = await staging?.chooseOriginal?.(folder, originalsOf(sites, sites.possible));
  return original === undefined ? undefined : { app: original, isSettled: false };
}

/** The app as which the folder runs already, here or on another cluster. Only a user's draft is saved, so an API caller needs none. */
export async function findFirstCopy(flow: Flow, cluster: ClusterSnapshot | undefined, copy: Copy) {
  const { staging } = flow.questions;
  if (staging === undefined) return undefined;
  const original = cluster && (await findOriginal(flow, cluster, copy));
  if (original !== undefined) return { name: original.app, isHere: true };
  const name = staging.appElsewhere(cluster, copy.folder, namesakeOf(flow, copy.folder));
  return name === undefined ? undefined : { name, isHere: false };
}

async function findSchedulers({ parts }: Flow, { apps }: ComparedFile): Promise<Scheduler[]> {
  const found: Scheduler[] = [];
  for (const { declared, source } of apps) {
    if (source.kind !== 'docker' || declared.processes?.['web']?.count === 0) continue;
    const library = await findScheduler(parts.deps.deployTools.folders, source.folder);
    if (library !== undefined) found.push({ app: declared.name, library });
  }
  return found;
}

/** The original, if the user wants a staging copy of it. Call it before anything is created. */
export async function askForStaging(
  flow: Flow,
  cluster: ClusterSnapshot,
  compared: ComparedFile,
): Promise<string | undefined> {
  const { staging } = flow.questions;
  const { app, named, proposal } = compared;
  const [first] = named;
  if (staging === undefined || first?.name !== app || proposal.isReleased) return undefined;
  const original = await findOriginal(flow, cluster, { ...compared, first });
  if (original === undefined || original.isSettled) return undefined;
  return (await staging.offer({ cluster, app }, original.app, await findSchedulers(flow, compared)))
    ? original.app
    : undefined;
}

/** The apps exist, and the cluster has their plan, so one password covers them all. An error stops the deploy before its first build. */
export async function protectCopy(
  flow: Flow,
  cluster: ClusterSnapshot,
  { app, named }: ComparedFile,
  copyOf: string,
): Promise<void> {
  const { password, warnings } = await flow.display.step(`Protecting ${app}`, async (context) => {
    for (const { name } of named.slice(1)) await setModes(flow, cluster.id, name, { areJobsOff: true }, context);
    return await setModes(flow, cluster.id, app, { password: 'on', areJobsOff: true, copyOf }, context);
  });
  if (password !== undefined) flow.questions.staging?.showPassword(app, password, warnings);
}
