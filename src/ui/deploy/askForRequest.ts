import path from 'node:path';
import type { DeployRequest } from '../../core/deploy/flow/shared/deployment';
import type { AppOfFolder } from '../../core/deploy/source/appOfFolder';
import { folderSource } from '../../core/deploy/source/origin';
import { hasAbility } from '../../core/model/cluster/abilities';
import { suggestAppName, type AppRules } from '../../core/model/apps/appRules';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { DeploySource } from '../../core/ports/apps';
import type { Services } from '../calls/services';
import { withProgress } from '../progress';
import type { Call } from '../target';
import { samplePath } from './deployArguments';
import { chooseCluster, offerCluster } from './deployCluster';
import { askForApp, askForSource, nameOf } from './askForSource';
import { findLastDeploy, lastDeploys, plannedNames, type LastDeploy } from '../apps/lastDeploys';
import { saveEditors } from '../localFiles';
import { offerDockerfile } from './offerDockerfile';
import { offerGuestbook } from './offerGuestbook';
import { askForWay, isEmpty, wayOf, type FolderWay, type Way } from './ways';

/** A deploy that a user has started. */
export interface UserDeploy {
  readonly request: DeployRequest;
  /** The name that the user has typed for a cluster that is still to be created. */
  readonly prefix?: string | undefined;
  /** For a request without an app. Undefined: cancelled. */
  readonly nameApp?: (source: DeploySource) => Promise<string | undefined>;
  /** Whether this app becomes the target of the folder's one-click deploy, because it has none, or that is gone. */
  readonly setsTarget?: (app: string) => boolean;
  /** The deploy offers to apply the schema, even if that seems to be the same. */
  readonly asksForSchema?: boolean | undefined;
}

interface Named {
  readonly app: string;
  readonly setsTarget?: boolean;
  /** The folder's usual app runs on another cluster, so no name makes this one its target. */
  readonly runsElsewhere?: boolean;
}

/**
 * Asks what to deploy, where and as which app, as far as the call and the folder's last deploy don't say. `asksWhere`: the last deploy
 * does not count. Undefined: cancelled.
 */
export async function askForRequest(
  services: Services,
  call: Extract<Call, { by: 'user' }>,
  { asksWhere = false } = {},
): Promise<UserDeploy | undefined> {
  const core = await services.operator.get();
  const given = call.resource && (await wayOf(services, call.resource));
  const chosen = await chooseCluster(services, call, { last: asksWhere ? undefined : given?.last, asksWhere });
  if (chosen === undefined) return undefined;
  const existing = 'id' in chosen ? chosen : undefined;
  const prefix = 'id' in chosen ? undefined : chosen.prefix;
  const ofRow = call.target?.app?.name;
  const { apps, canPush } =
    existing === undefined ? { apps: [], canPush: false } : await readCluster(services, existing, given);

  const offersLast = !asksWhere && ofRow === undefined;
  let way = given ?? (await askForWay(services, { cluster: existing, app: ofRow, canPush, offersLast }));
  if (way === undefined) return undefined;
  const last = way.kind === 'image' || asksWhere ? undefined : way.last;
  if (way.kind !== 'image') await saveEditors(way.folder);
  if (way.kind === 'git' && !canPush)
    way = { kind: (await core.deploys.hasDockerfile(way.folder)) ? 'docker' : 'bare', folder: way.folder };
  const naming = { apps, ofRow, last, asksWhere };
  if (
    way.kind !== 'image' &&
    way.folder !== samplePath(services) &&
    (existing === undefined || hasAbility(existing, 'databases'))
  ) {
    const needsApp = way.kind === 'bare' && ofRow === undefined && (await isEmpty(way.folder));
    if (needsApp && !(await offerGuestbook(services, way.folder))) return undefined;
    return { ...withPlan(services, existing, core.plans.rules, way, naming), prefix };
  }
  // Before a cluster is created for a folder that can't be deployed.
  if (way.kind === 'bare') way = await offerDockerfile(services, way.folder, canPush);
  if (way === undefined) return undefined;

  const cluster =
    existing ??
    (await offerCluster(services, way.kind === 'image' ? 'the image' : path.basename(way.folder), { prefix }));
  if (cluster === undefined) return undefined;
  const rules = core.apps.rulesOf(cluster.id);
  const source = await askForSource(services, rules, way, asksWhere);
  if (source === undefined) return undefined;
  // The user may have left during the setup, and no app of a new cluster can be replaced by mistake.
  const named = await nameApp(services, cluster, rules, source, {
    ...naming,
    isFree: () => existing === undefined && !asksWhere,
  });
  if (named === undefined) return undefined;
  return {
    request: { isWholeFolder: false, cluster, app: named.app, source },
    setsTarget: () => named.setsTarget === true,
  };
}

function withPlan(
  services: Services,
  cluster: ClusterSnapshot | undefined,
  rules: AppRules,
  way: FolderWay,
  naming: Omit<Naming, 'isFree'>,
): UserDeploy {
  const { apps, ofRow, last, asksWhere } = naming;
  // The plan shows the name, so it is only asked for if that could mean an app that exists.
  const isFree = (name: string): boolean => last === undefined && !asksWhere && !apps.includes(name);
  let named: Named | undefined;
  return {
    request: {
      isWholeFolder: true,
      cluster,
      app: ofRow,
      source: folderSource(way),
      isFile: way.isFile,
      asksForContext: asksWhere,
    },
    async nameApp(source) {
      named = await nameApp(services, cluster, rules, source, { ...naming, isFree });
      return named?.app;
    },
    // The user may have changed the name in the plan.
    setsTarget: (app) =>
      named !== undefined &&
      named.runsElsewhere !== true &&
      (named.setsTarget === true || (app !== named.app && !asksWhere)),
  };
}

interface Naming {
  readonly apps: readonly string[];
  readonly ofRow: string | undefined;
  readonly last: LastDeploy | undefined;
  readonly asksWhere: boolean;
  /** Whether the suggested name is taken without a question. */
  readonly isFree: (name: string) => boolean;
}

/** The app that is built from this folder, such as the API of a site from its `server`. */
async function findPartOfSite(
  services: Services,
  cluster: ClusterSnapshot | undefined,
  source: DeploySource,
  names: readonly string[],
): Promise<AppOfFolder | undefined> {
  if (cluster === undefined || source.kind !== 'docker' || !hasAbility(cluster, 'databases')) return undefined;
  const { plans } = await services.operator.get();
  const usualAppOf = (folder: string): string | undefined =>
    lastDeploys(services).find((last) => last.folder === folder && last.clusterId === cluster.id)?.app;
  return await withProgress(`Reading the apps of ${cluster.name}`, (context) =>
    plans.findAppOfFolder(cluster.id, source.folder, { names, usualAppOf }, context),
  );
}

/** Undefined: cancelled. */
async function nameApp(
  services: Services,
  cluster: ClusterSnapshot | undefined,
  rules: AppRules,
  source: DeploySource,
  { apps, ofRow, last, asksWhere, isFree }: Naming,
): Promise<Named | undefined> {
  if (ofRow !== undefined) return { app: ofRow };
  const isSame = last !== undefined && last.clusterId === cluster?.id;
  const planned = source.kind === 'docker' ? plannedNames.get(source.folder) : undefined;
  if (isSame && (apps.includes(last.app) || (!last.isReleased && planned === undefined))) return { app: last.app };
  const part = last === undefined ? await findPartOfSite(services, cluster, source, apps) : undefined;
  const suggested = part?.isSure === true ? part.app : suggestAppName(rules, planned ?? last?.app ?? nameOf(source));
  const app =
    cluster === undefined || (part === undefined && suggested !== undefined && isFree(suggested))
      ? (suggested ?? 'app')
      : await askForApp({ rules, cluster, apps, suggested: suggested ?? 'app', gone: isSame ? last.app : undefined });
  const usual = findLastDeploy(services, source);
  const hasTarget =
    usual !== undefined &&
    (usual.clusterId === cluster?.id
      ? apps.includes(usual.app) || !usual.isReleased
      : services.operator.find(usual.clusterId) !== undefined);
  const runsElsewhere = hasTarget && usual.isReleased && usual.clusterId !== cluster?.id;
  return app === undefined ? undefined : { app, setsTarget: !asksWhere && !hasTarget, runsElsewhere };
}

/** The names of its apps, and whether git push is a choice. */
async function readCluster(
  { operator }: Services,
  { id, name }: ClusterSnapshot,
  given: Way | undefined,
): Promise<{ apps: string[]; canPush: boolean }> {
  const core = await operator.get();
  const [apps, canPush] = await withProgress(`Reading the apps of ${name}`, ({ signal }) =>
    Promise.all([core.apps.list(id, signal), given?.kind !== 'docker' && core.deploys.canPush(id, signal)]),
  );
  return { apps: apps.map((app) => app.id), canPush: canPush === true };
}
