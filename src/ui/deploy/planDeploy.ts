import path from 'node:path';
import { suggestAppName } from '../../core/model/appRules';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { DeploySource } from '../../core/ports/apps';
import type { Services } from '../calls/services';
import { withProgress } from '../progress';
import type { Call } from '../target';
import { chooseCluster, offerCluster } from './deployCluster';
import { askForApp, askForSource, nameOf } from './deployQuestions';
import { findLastDeploy } from '../apps/lastDeploys';
import { saveEditors } from '../apps/localFiles';
import { offerDockerfile } from './offerDockerfile';
import { askForWay, wayOf, type Way } from './ways';

export interface DeployPlan {
  readonly cluster: ClusterSnapshot;
  readonly app: string;
  readonly source: DeploySource;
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
  const [apps, canPush] = existing === undefined ? [[], false] : await readCluster(services, existing, given);

  const offersLast = !asksWhere && ofRow === undefined;
  let way = given ?? (await askForWay(services, { cluster: existing, app: ofRow, canPush, offersLast }));
  if (way === undefined) return undefined;
  const last = way.kind === 'image' || asksWhere ? undefined : way.last;
  if (way.kind !== 'image') await saveEditors(way.folder);
  if (way.kind === 'git' && !canPush)
    way = { kind: (await core.deploys.hasDockerfile(way.folder)) ? 'docker' : 'bare', folder: way.folder };
  // Before a cluster is created for a folder that can't be deployed.
  if (way.kind === 'bare') way = await offerDockerfile(services, way.folder, canPush);
  if (way === undefined) return undefined;

  const cluster =
    existing ?? (await offerCluster(services, way.kind === 'image' ? 'the image' : path.basename(way.folder)));
  if (cluster === undefined) return undefined;
  const rules = core.apps.rulesOf(cluster.id);
  const source = await askForSource(services, rules, way, { context: asksWhere });
  if (source === undefined) return undefined;
  if (ofRow !== undefined) return { cluster, app: ofRow, source };
  const isSame = last?.clusterId === cluster.id;
  if (isSame && (apps.includes(last.app) || !last.isReleased)) return { cluster, app: last.app, source };
  const suggested = suggestAppName(rules, last?.app ?? nameOf(source));
  // The user may have left during the setup, and no app of a new cluster can be replaced by mistake.
  const app =
    existing === undefined && suggested !== undefined && !asksWhere
      ? suggested
      : await askForApp({ rules, cluster, apps, suggested: suggested ?? 'app', gone: isSame ? last.app : undefined });
  const usual = findLastDeploy(services, source);
  const hasTarget =
    usual !== undefined &&
    (usual.clusterId === cluster.id
      ? apps.includes(usual.app) || !usual.isReleased
      : services.operator.find(usual.clusterId) !== undefined);
  return app === undefined ? undefined : { cluster, app, source, setsTarget: !asksWhere && !hasTarget };
}

/** The names of its apps, and whether git push is a choice. */
async function readCluster(
  { operator }: Services,
  { id, name }: ClusterSnapshot,
  given: Way | undefined,
): Promise<[string[], boolean]> {
  const core = await operator.get();
  const [apps, canPush] = await withProgress(`Reading the apps of ${name}`, ({ signal }) =>
    Promise.all([core.apps.list(id, signal), given?.kind !== 'docker' && core.deploys.canPush(id, signal)]),
  );
  return [apps.map((app) => app.id), canPush === true];
}
