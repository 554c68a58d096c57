/** Finds the sites of a cluster that run the same project as a folder. It changes nothing. */
import path from 'node:path';
import { suggestAppName } from '../../../model/apps/appRules';
import type { App } from '../../../model/cluster/apps';
import type { ClusterSnapshot } from '../../../model/cluster/snapshot';
import { describeOrigin, type Origin } from '../../../model/deploys/origin';
import type { Flow } from '../shared/flow';

export interface Project {
  readonly folder: string;
  /** That of its first app. Undefined: it is an image. */
  readonly build: Origin | undefined;
  /** The folder has a deis.jsonc, which may name another build by now. */
  readonly hasFile: boolean;
}

export interface SitesOfFolder {
  /** All apps of the cluster. */
  readonly all: readonly App[];
  /** The first apps of those that this window has deployed the folder as, that have its name, or that share its history. */
  readonly sure: readonly string[];
  /** Those with the same build from the same place in a repository, of whose commits git can't tell. */
  readonly possible: readonly string[];
}

export const namesakeOf = (flow: Flow, folder: string): string | undefined =>
  suggestAppName(flow.plans.rules, path.basename(folder));

export async function findSitesOfFolder(
  flow: Flow,
  cluster: ClusterSnapshot,
  project: Project,
): Promise<SitesOfFolder> {
  const { folder, build, hasFile } = project;
  const { folders, git } = flow.parts.deps.deployTools;
  const top = await folders.placeInRepository(folder);
  const names = [flow.questions.staging?.usualAppOf(cluster, folder), namesakeOf(flow, folder)];
  return await flow.display.step(`Reading the apps of ${cluster.name}`, async (context) => {
    const all = await flow.apps.list(cluster.id, context.signal);
    const released = all.filter(({ structure }) => Object.keys(structure).length > 0);
    const running = await Promise.all(
      released.map(async ({ id: app }) => ({ app, ...(await flow.plans.read(cluster.id, app, context)) })),
    );
    const sure: string[] = [];
    const possible: string[] = [];
    for (const { app, plan, origin, commit, keptCommits = commit ? [commit.id] : [] } of running) {
      // Another Dockerfile of the folder makes another app, unless the file of the running one names it now.
      const isSameBuild = describeOrigin(origin && { ...origin, top }) === describeOrigin(build && { ...build, top });
      if ((plan?.app ?? app) !== app || !(isSameBuild || (hasFile && plan?.isFromFile === true))) continue;
      if (names.includes(app)) sure.push(app);
      // A Mac without git offers to install it whenever it is called.
      else if (top !== undefined && origin?.top === top && keptCommits.length > 0) {
        const answer = await git.sharesHistory(folder, keptCommits, context.signal).catch(() => 'no');
        if (answer === 'yes') sure.push(app);
        if (answer === 'unknown' && isSameBuild) possible.push(app);
      }
    }
    return { all, sure, possible };
  });
}

/** Each copy among the apps is replaced by its original. */
export const originalsOf = ({ all }: SitesOfFolder, apps: readonly string[]): string[] => [
  ...new Set(apps.map((app) => all.find(({ id }) => id === app)?.copyOf ?? app)),
];
