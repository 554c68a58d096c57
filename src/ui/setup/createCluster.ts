import { joinNames } from '../../core/model/format';
import { GUIDE_STEPS } from '../../core/model/cluster/guideSteps';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { clusterCommand } from '../calls/frames';
import { canBeChanged } from '../calls/nodes';
import type { Command, Services } from '../calls/services';
import { showWarning } from '../dialogs';
import { isResumable } from '../needs';
import { askForSpec, type Answers, type Start } from './askForSpec';
import { canHaveHttps, findMissingHttps, TERMS_NOT_ACCEPTED } from './newHttps';
import { readSpec } from './readSpec';
import { review } from './review';
import { runSetup, type Setup } from './runSetup';

export const createCluster: Command = async (services, call) => {
  if (call.by === 'user') return await createForUser(services);
  const core = await services.operator.get();
  const spec = await readSpec(call.args, core);
  const cluster = await create(services, { spec }, { isInteractive: false });
  if (cluster === undefined || !canHaveHttps(spec)) return cluster;
  const warning =
    spec.httpsDirectory === undefined ? TERMS_NOT_ACCEPTED : await findMissingHttps(core, spec, cluster.id);
  return warning === undefined ? cluster : { ...cluster, warning };
};

/**
 * Asks for the settings, checks the requirements, shows the plan and its price, and creates the cluster after confirmation.
 * Undefined: the user cancelled, or the setup failed and the user has been told.
 */
export async function createForUser(
  services: Services,
  options: Start & Pick<Setup, 'goesOn'> = {},
): Promise<ClusterSnapshot | undefined> {
  const operator = await services.operator.get();
  const answers = await askForSpec(operator, { ...options, needsPlatform: options.goesOn });
  if (answers === undefined) return undefined;
  const spec = await review(operator, services.documents, answers.spec);
  if (spec === 'swarm') {
    return await createForUser(services, { ...options, place: { provider: answers.spec.provider, platform: spec } });
  }
  if (spec === undefined) return undefined;
  const cluster = await create(services, { ...answers, spec }, { ...options, isInteractive: true });
  const warning = cluster && (await findMissingHttps(operator, spec, cluster.id));
  if (warning !== undefined) void showWarning(warning, 'OK');
  return cluster;
}

async function create(
  services: Services,
  { spec, ownKey }: Answers,
  how: Pick<Setup, 'isInteractive' | 'goesOn'>,
): Promise<ClusterSnapshot | undefined> {
  const { clusters } = await services.operator.get();
  return await runSetup(services, {
    ...how,
    title: `Creating ${spec.prefix}`,
    run: (context) => clusters.create(spec, context, ownKey),
  });
}

/** Continues a setup where it stopped. Existing resources are kept. */
export const resumeSetup = clusterCommand(
  {
    question: 'Which setup do you want to resume?',
    cluster: (cluster) => canBeChanged(cluster) && isResumable(cluster),
    none: 'No setup has stopped. To restore missing parts of a finished cluster, run Repair Cluster.',
    confirms: 'Resuming a setup',
  },
  async ({ core, cluster }, call, services) => {
    const { id, name } = cluster;
    const onLeft = (note: string): void => void showWarning(note, 'OK');
    const extent =
      cluster.guideSteps === undefined ? 'setup' : call.by === 'apiCaller' ? 'steps' : await askForExtent(cluster);
    if (extent === undefined) return undefined;
    return await runSetup(services, {
      title: `Resuming the setup of ${name}`,
      isInteractive: call.by === 'user',
      clusterId: id,
      async run(context) {
        const resumed = await core.clusters.resume(id, { ...context, onLeft });
        if (extent === 'setup') return resumed;
        await core.admin.finishSteps(id, context);
        return services.operator.find(id) ?? resumed;
      },
    });
  },
);

/** Resume Setup also fixes problems of the nodes, for which the user need not give up the steps. Undefined: cancelled. */
async function askForExtent({
  name,
  guideSteps = [],
  problem,
}: ClusterSnapshot): Promise<'steps' | 'setup' | undefined> {
  const all = 'Do Remaining Steps';
  const titles = guideSteps.filter(({ isDone }) => !isDone).map(({ id }) => GUIDE_STEPS[id].title);
  const detail = `${titles.length === 0 ? '' : `What remains: ${joinNames(titles, titles.length)}. `}The last step closes registration and opens the router ports.`;
  const buttons = problem === undefined ? [all] : [all, 'Resume Without the Steps'];
  const chosen = await showWarning(`Do the remaining steps of ${name}?`, { modal: true, detail }, ...buttons);
  return chosen === undefined ? undefined : chosen === all ? 'steps' : 'setup';
}
