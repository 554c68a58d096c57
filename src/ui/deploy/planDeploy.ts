import path from 'node:path';
import { hasAbility } from '../../core/model/abilities';
import { suggestAppName, type AppRules } from '../../core/model/appRules';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { DeploySource } from '../../core/ports/apps';
import type { Services } from '../calls/services';
import { withProgress } from '../progress';
import type { Call } from '../target';
import { samplePath } from './deployArguments';
import { chooseCluster, offerCluster } from './deployCluster';
import { askForApp, askForSource, nameOf } from './deployQuestions';
import { findLastDeploy, type LastDeploy } from '../apps/lastDeploys';
import { saveEditors } from '../localFiles';
import { offerDockerfile } from './offerDockerfile';
import type { Deployment } from './deployment';
import { planFolder } from './planFolder';
import { findPlannedWay, readFolder } from './readPlan';
import { askForWay, wayOf, type Way } from './ways';

export interface DeployPlan extends Deployment {
  /** The folder has no target for its one-click deploy, or the target is gone, so this app becomes the target. */
  readonly setsTarget?: boolean;
}

/**
 * Asks what to deploy, where and as which app, as far as the call and the folder's last deploy don't say. `asksWhere`: the last deploy
 * does not count. Undefined: cancelled.
 */
export async function planDeploy(
  services: Services,
  call: Extract<Call, { by: 'user' }>,
  { asksWhere = false } = {},
): Promise<DeployPlan | undefined> {
  const core = await services.operator.get();
  const given = call.resource && (await wayOf(services, call.resource));
  const chosen = await chooseCluster(services, call, { last: asksWhere ? undefined : given?.last, asksWhere });
  if (chosen === undefined) return undefined;
  const existing = chosen === 'new' ? undefined : chosen;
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
    const meant = ofRow === undefined ? way : await findPlannedWay(services, existing, ofRow, way);
    const folder = await readFolder(services, meant);
    if (folder === undefined) return undefined;
    // The plan shows the name, so it is only asked for if that could mean an app that exists.
    const isFree = (name: string): boolean => last === undefined && !asksWhere && !apps.includes(name);
    const named = await nameApp(services, existing, core.plans.rules, folder.origin, { ...naming, isFree });
    const deployment =
      named &&
      (await planFolder(services, folder, {
        cluster: existing,
        app: named.app,
        isNamed: ofRow !== undefined,
        asksWhere,
        isFile: way.isFile,
      }));
    return (
      deployment && {
        ...deployment,
        setsTarget: named.setsTarget === true || (deployment.app !== named.app && !asksWhere),
      }
    );
  }
  // Before a cluster is created for a folder that can't be deployed.
  if (way.kind === 'bare') way = await offerDockerfile(services, way.folder, canPush);
  if (way === undefined) return undefined;

  const cluster =
    existing ?? (await offerCluster(services, way.kind === 'image' ? 'the image' : path.basename(way.folder)));
  if (cluster === undefined) return undefined;
  const rules = core.apps.rulesOf(cluster.id);
  const source = await askForSource(services, rules, way, { context: asksWhere });
  if (source === undefined) return undefined;
  // The user may have left during the setup, and no app of a new cluster can be replaced by mistake.
  const named = await nameApp(services, cluster, rules, source, {
    ...naming,
    isFree: () => existing === undefined && !asksWhere,
  });
  return named && { cluster, source, ...named };
}

interface Naming {
  readonly apps: readonly string[];
  readonly ofRow: string | undefined;
  readonly last: LastDeploy | undefined;
  readonly asksWhere: boolean;
  /** Whether the suggested name is taken without a question. */
  readonly isFree: (name: string) => boolean;
}

/** Undefined: cancelled. */
async function nameApp(
  services: Services,
  cluster: ClusterSnapshot | undefined,
  rules: AppRules,
  source: DeploySource,
  { apps, ofRow, last, asksWhere, isFree }: Naming,
): Promise<Pick<DeployPlan, 'app' | 'setsTarget'> | undefined> {
  if (ofRow !== undefined) return { app: ofRow };
  const isSame = last !== undefined && last.clusterId === cluster?.id;
  if (isSame && (apps.includes(last.app) || !last.isReleased)) return { app: last.app };
  const suggested = suggestAppName(rules, last?.app ?? nameOf(source));
  const app =
    cluster === undefined || (suggested !== undefined && isFree(suggested))
      ? (suggested ?? 'app')
      : await askForApp({ rules, cluster, apps, suggested: suggested ?? 'app', gone: isSame ? last.app : undefined });
  const usual = findLastDeploy(services, source);
  const hasTarget =
    usual !== undefined &&
    (usual.clusterId === cluster?.id
      ? apps.includes(usual.app) || !usual.isReleased
      : services.operator.find(usual.clusterId) !== undefined);
  return app === undefined ? undefined : { app, setsTarget: !asksWhere && !hasTarget };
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
