import type { DeployQuestions } from '../../core/deploy/flow/shared/caller';
import { hasAbility } from '../../core/model/cluster/abilities';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { cancelled } from '../../core/model/errors';
import { lastDeploys } from '../apps/lastDeploys';
import type { Services } from '../calls/services';
import { showPassword } from '../calls/showPassword';
import { showInfo } from '../dialogs';

const AS_COPY = 'Deploy as Staging Copy';
const AS_PUBLIC = 'Deploy as Public Site';

/** The app that this window has deployed the folder as, or else the one with the folder's name. */
function findApp(services: Services, cluster: ClusterSnapshot, folder: string, namesake: string | undefined) {
  const runs = (app: string | undefined): boolean => cluster.processes?.some((each) => each.app === app) === true;
  const deployed = lastDeploys(services).filter(
    (last) => last.folder === folder && last.clusterId === cluster.id && last.isReleased,
  );
  // Only a healthy cluster can tell that the app is gone.
  const last = deployed.find(({ app }) => cluster.state !== 'healthy' || runs(app));
  return last?.app ?? (runs(namesake) ? namesake : undefined);
}

export const stagingQuestions = (services: Services): NonNullable<DeployQuestions['staging']> => ({
  usualAppOf: ({ id }, folder) =>
    lastDeploys(services).find((last) => last.folder === folder && last.clusterId === id)?.app,
  appElsewhere: (here, folder, namesake) =>
    services.operator.snapshots().flatMap((cluster) => {
      const isOther = cluster.id !== here?.id && hasAbility(cluster, 'databases');
      const app = isOther ? findApp(services, cluster, folder, namesake) : undefined;
      return app === undefined ? [] : `${app} on ${cluster.name}`;
    })[0],
  async offer({ app }, original) {
    const detail = `A staging copy has a password, and its scheduled jobs and workers are paused. You can change both in App Settings. Its web processes run as usual, so they can still send mail.`;
    const question = `This folder already runs as ${original}. Protect ${app} as a staging copy?`;
    const answer = await showInfo(question, { modal: true, detail }, AS_COPY, AS_PUBLIC);
    if (answer === undefined) throw cancelled();
    return answer === AS_COPY;
  },
  showPassword: (app, password, warnings) => void showPassword(app, password, warnings),
});
