/** The app and the cluster to which a folder is deployed with one click. */
import path from 'node:path';
import type { Deployment } from '../../core/deploy/flow/shared/deployment';
import { isDeployFailure } from '../../core/model/deploys/deployFailure';
import { isCancelled } from '../../core/model/errors';
import { findLastDeploy, lastDeploys, rememberDeploy } from '../apps/lastDeploys';
import type { Services } from '../calls/services';
import { showInfo } from '../dialogs';
import { samplePath } from './deployArguments';

type Request = Deployment['request'];

/** Whether this is the app that the folder is deployed to without a question. */
function isUsual(services: Services, { cluster, app, source }: Request): boolean {
  const last = findLastDeploy(services, source);
  return last?.clusterId === cluster.id && last.app === app;
}

/** A first deploy is remembered even if it fails, so that the next try asks nothing. A cancelled one may have been a wrong choice. */
export async function rememberingTarget<T>(
  services: Services,
  request: Request,
  setsTarget: boolean,
  deploy: () => Promise<T>,
): Promise<T> {
  const { cluster, app, source } = request;
  const isOwnFolder = source.kind !== 'image' && source.folder !== samplePath(services);
  if (!isOwnFolder || !(setsTarget || isUsual(services, request))) return await deploy();
  const before = findLastDeploy(services, source);
  const where = { clusterId: cluster.id, app };
  const wasReleased = lastDeploys(services).some(
    (last) => last.isReleased && last.clusterId === cluster.id && last.app === app,
  );
  await rememberDeploy(services, source, { ...where, isReleased: wasReleased });
  try {
    const deployed = await deploy();
    await rememberDeploy(services, source, { ...where, isReleased: true });
    return deployed;
  } catch (error) {
    if (isCancelled(error)) await rememberDeploy(services, source, before);
    // The user is sent to another cluster.
    else if (isDeployFailure(error) && error.needsDebian && !wasReleased) await rememberDeploy(services, source);
    throw error;
  }
}

/** Call it after a release. */
export async function offerAsTarget(services: Services, request: Request): Promise<void> {
  const { cluster, app, source } = request;
  if (source.kind === 'image' || source.folder === samplePath(services) || isUsual(services, request)) return;
  const last = findLastDeploy(services, source);
  const usual = last && services.operator.find(last.clusterId);
  const next = usual === undefined ? 'asks where to deploy' : `goes to ${last?.app ?? ''} on ${usual.name}, as before`;
  const message = `The folder ${path.basename(source.folder)} was deployed as ${app} on ${cluster.name} this time. Next time, Deploy App ${next}.`;
  const always = `Always Deploy to ${usual?.id === cluster.id ? app : cluster.name}`;
  if ((await showInfo(message, always)) === always)
    await rememberDeploy(services, source, { clusterId: cluster.id, app, isReleased: true });
}
