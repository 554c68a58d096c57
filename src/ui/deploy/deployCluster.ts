import { isCancelled, messageOf } from '../../core/model/errors';
import { nextStepOf } from '../../core/model/cluster/guideSteps';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { isPlatformInstalled } from '../../core/model/cluster/units';
import { DEFAULT_VENDOR } from '../../core/model/machines/providers';
import { checkPrefix } from '../../core/preflight/specRules';
import type { Services } from '../calls/services';
import type { Start } from '../setup/askForSpec';
import { createForUser } from '../setup/createCluster';
import type { Hosting } from '../setup/places';
import { choose, chooseOrAdd, showInputBox } from '../dialogs';
import { withProgress } from '../progress';
import { clusterItem, resolveTarget, Target, type Call } from '../target';
import type { LastDeploy } from '../apps/lastDeploys';

const QUESTION = 'Where do you want to deploy the app?';
const HERE = { provider: 'local', platform: 'swarm' } as const satisfies Hosting;
const IN_CLOUD = { provider: DEFAULT_VENDOR, platform: 'swarm' } as const satisfies Hosting;

/** The cluster of the row or the arguments, or one that the user chooses. Undefined: cancelled. */
export async function findCluster({ operator }: Services, call: Call): Promise<ClusterSnapshot | undefined> {
  const isUnfinished = operator.snapshots().some(({ state }) => state === 'creating' || state === 'setupStopped');
  const found = await resolveTarget(operator, call, {
    question: QUESTION,
    // The error of a step-by-step setup offers its next step.
    cluster: (cluster) => isPlatformInstalled(cluster) || nextStepOf(cluster) !== undefined,
    needsController: true,
    none: isUnfinished
      ? 'The setup of the cluster has not finished. Wait for it or run Resume Setup, then deploy again.'
      : 'No platform is installed. Run Start Platform, which installs it.',
  });
  return found?.cluster;
}

/** A cluster that has to be created. `prefix` is its name, if the user has typed one. */
interface NewCluster {
  readonly prefix?: string;
}

const nameProblem = (text: string): string | undefined => checkPrefix({ prefix: text.trim() })[0]?.message;

/** Undefined: cancelled. */
async function nameCluster(typed: string): Promise<NewCluster | undefined> {
  if (typed === '') return {};
  const options = { title: 'Name of the New Cluster', value: typed, ignoreFocusOut: true, validateInput: nameProblem };
  const name = nameProblem(typed) === undefined ? typed : await showInputBox(options);
  return name === undefined ? undefined : { prefix: name.trim() };
}

/** Takes the cluster of the last deploy without a question. Undefined: cancelled. */
export async function chooseCluster(
  services: Services,
  call: Extract<Call, { by: 'user' }>,
  { last, asksWhere }: { readonly last: LastDeploy | undefined; readonly asksWhere: boolean },
): Promise<ClusterSnapshot | NewCluster | undefined> {
  const { operator } = services;
  const core = await operator.get();
  if (call.target !== undefined) return await findCluster(services, call);
  const usable = (): ClusterSnapshot[] => operator.snapshots().filter(({ state }) => state !== 'destroying');
  const findLast = (): ClusterSnapshot | undefined => usable().find(({ id }) => id === last?.clusterId);
  // Another window may have created it.
  if (usable().length === 0 || (last !== undefined && findLast() === undefined))
    await withProgress('Checking the clusters', () => core.refresh());
  if (usable().length === 0) return {};
  let cluster = findLast();
  if (asksWhere || (last !== undefined && cluster === undefined)) {
    const items = [
      ...usable().map((each) => ({ ...clusterItem(each), cluster: each })),
      { label: '$(add) A new cluster…', typed: 'new cluster' },
    ];
    const placeHolder = last === undefined ? 'Cluster' : `The cluster of ${last.app} no longer exists`;
    const chosen = await chooseOrAdd<{ label: string; cluster: ClusterSnapshot }>(items, {
      title: QUESTION,
      placeHolder,
    });
    if (typeof chosen !== 'object') return chosen === undefined ? undefined : await nameCluster(chosen);
    ({ cluster } = chosen);
  }
  if (cluster !== undefined) call.target = new Target(cluster.id);
  return await findCluster(services, call);
}

/** The plan and its price are confirmed as in Create Cheap Cluster. Undefined: cancelled, or it failed and the user has been told. */
export async function offerCluster(
  services: Services,
  name: string,
  wanted: Pick<Start, 'nodeMb' | 'prefix'> = {},
): Promise<ClusterSnapshot | undefined> {
  const { clusters } = await services.operator.get();
  const problem = await withProgress('Checking Docker', ({ signal }) =>
    clusters.choices(HERE.provider, signal, HERE.platform),
  ).then(
    () => undefined,
    (error: unknown) => {
      if (isCancelled(error)) throw error;
      return messageOf(error);
    },
  );
  const here = {
    label: '$(vm) On this computer',
    description: problem === undefined ? 'free' : 'not available',
    detail:
      problem === undefined
        ? 'Your app runs on five Docker Swarm nodes. Each node is a container in your Docker.'
        : `$(warning) ${problem}`,
    start: { place: HERE, preferred: HERE, skipsList: true },
  };
  const elsewhere = {
    label: '$(cloud) Choose where…',
    description: 'in the cloud or on your own servers',
    detail: 'You will see the plan and any price before anything is created.',
    start: { preferred: problem === undefined ? HERE : IN_CLOUD },
  };
  const chosen = await choose(problem === undefined ? [here, elsewhere] : [elsewhere, here], {
    title: `Create a cluster for ${name}?`,
    placeHolder: 'The deploy continues when the cluster is ready',
  });
  return chosen && (await createForUser(services, { ...chosen.start, ...wanted, goesOn: true }));
}
