import { mkdtempSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { clusterTag } from '../../../src/core/model/cluster/cluster';
import { approverOfApi, NO_CONSENT } from '../../../src/core/model/gate';
import { nameOf } from '../../../src/providers/local/labels';
import { siteOf } from '../../cluster/apps/apps';
import { runPlan } from '../../cluster/deploy/firstDeploy';
import { deletingData } from '../../cluster/rig/database';
import { stage } from '../../cluster/rig/stage';
import { context, openCluster, openOperator, swarmSpec } from '../../cluster/rig/window';
import { APP, type Contender } from './contender';
import { withSteps } from './steps';

export interface Product extends Contender {
  /** Like `deploy`, without the check of the home page. */
  deployForced(folder: string): Promise<void>;
  /** Makes an app with an image of its own and one web process. */
  addSmallApp(name: string): Promise<void>;
}

const FORCED = { approver: approverOfApi({ ...NO_CONSENT, isForced: true }, () => undefined) };

/** `dist`: the bundles of an earlier release. */
export async function createWithProduct(dist?: string): Promise<Product> {
  const operator = await openOperator(dist === undefined ? 'bench' : 'bench-earlier', undefined, dist);
  const { id, nodes } = await withSteps('create', (report) =>
    operator.clusters.create(swarmSpec('bench'), { ...context, report }),
  );
  const deploy = async (app: string, folder: string, report: (step: string) => void, more = {}): Promise<void> => {
    const reporting = { ...context, report, write: () => undefined, ...more };
    await operator.deploys.deploy(id, app, { kind: 'docker', folder }, reporting);
  };
  const deployByPlan = async (folder: string, report: (step: string) => void): Promise<void> => {
    const reporting = { ...context, report, write: () => undefined };
    await runPlan(openCluster(operator, id), APP, folder, (_deployment, work) => work(reporting), {}, report);
  };
  const idle = mkdtempSync(path.join(stage.folder, 'idle-'));
  writeFileSync(path.join(idle, 'Dockerfile'), 'FROM busybox\n');
  writeFileSync(path.join(idle, 'Procfile'), 'worker: trap exit TERM; sleep 1000 & wait\n');
  return {
    nodes: nodes.map(({ name, privateAddress = '' }) => ({
      container: `${nameOf(clusterTag(id))}-${name}`,
      address: privateAddress,
    })),
    deploy: (folder) => withSteps('deploy', (report) => deploy(APP, folder, report)),
    deployForced: (folder) => withSteps('deploy', (report) => deploy(APP, folder, report, FORCED)),
    async addSmallApp(name) {
      const source = { ...siteOf(name), counts: { web: 1 } };
      await operator.deploys.deploy(id, name, source, { ...context, write: () => undefined });
    },
    deployWithDatabase: (folder) => withSteps('deploy', (report) => deployByPlan(folder, report)),
    setValue: async (name, value) => void (await operator.apps.setConfig(id, APP, { [name]: value }, context)),
    destroyApp: () => operator.apps.destroy(id, APP, context),
    async addIdleApp(name) {
      await deploy(name, idle, () => undefined);
      await operator.apps.scale(id, name, { worker: 0 }, context);
    },
    async refresh() {
      await operator.refresh(id);
      await operator.apps.list(id, context.signal);
    },
    async destroy() {
      await operator.clusters.destroy(id, deletingData);
      operator.dispose();
    },
  };
}
