import type { PlatformVerb } from '../../core/model/cluster/requests';
import type { ClusterSnapshot, PlatformSnapshot } from '../../core/model/cluster/snapshot';
import { hasStopped, isDeisUnit, isRunning } from '../../core/model/cluster/units';
import { clusterCommand } from '../calls/frames';
import { canBeChanged } from '../calls/nodes';
import type { Command } from '../calls/services';
import { confirm, tell } from '../dialogs';
import type { LazyOperator } from '../lazyOperator';
import { withProgress } from '../progress';
import { platformState } from '../rows/rowContext';
import { tellNextStep } from '../setup/nextStep';
import { resolveTarget } from '../target';

interface Texts {
  readonly question: string;
  readonly progress: string;
  readonly done: string;
  /** What to say instead if the platform was in this state before. */
  readonly needless: Partial<Record<PlatformSnapshot['state'], string>>;
  /** Asks for confirmation, because the apps become unavailable. */
  readonly confirmation?: { readonly detail: string; readonly button: string };
}

/** `configure` is in configurePlatform.ts. */
type Verb = Exclude<PlatformVerb, 'configure'>;

const NOT_INSTALLED = 'The platform is not installed.';

const TEXTS: Record<Verb, Texts> = {
  install: {
    question: 'Which cluster do you want to install the platform on?',
    progress: 'Installing the platform',
    done: 'Platform installed.',
    needless: {
      stopped: 'The platform is already installed.',
      complete: 'The platform is already installed and started.',
    },
  },
  start: {
    question: 'Which cluster do you want to start the platform on?',
    progress: 'Starting the platform',
    done: 'Platform started.',
    needless: { complete: 'The platform is already running.' },
  },
  stop: {
    question: 'Which cluster do you want to stop the platform on?',
    progress: 'Stopping the platform',
    done: 'Platform stopped.',
    needless: { notInstalled: NOT_INSTALLED, stopped: 'The platform is already stopped.' },
    confirmation: {
      detail: 'All apps are unavailable until you start it again. No data is deleted.',
      button: 'Stop Platform',
    },
  },
  uninstall: {
    question: 'Which cluster do you want to uninstall the platform from?',
    progress: 'Uninstalling the platform',
    done: 'Platform uninstalled. The nodes are still running.',
    needless: { notInstalled: NOT_INSTALLED },
    confirmation: {
      detail:
        'This stops all units and removes them from fleet, so all apps are unavailable. The nodes keep running, and real machines are still billed.',
      button: 'Uninstall Platform',
    },
  },
};

export function platformCommand(verb: Verb): Command {
  const texts = TEXTS[verb];
  return async ({ operator }, call) => {
    if (call.by === 'apiCaller') {
      call.args.allow('cluster', 'confirmed');
    }
    const found = await resolveTarget(operator, call, {
      question: texts.question,
      cluster: canBeChanged,
      needs: 'installation',
    });
    if (found === undefined) return;
    const { id, name } = found.cluster;
    const core = await operator.get();
    const run = (): Promise<void> =>
      withProgress(`${texts.progress} of ${name}`, (context) => core.installation.run(id, verb, context), verb);
    if (call.by === 'apiCaller') {
      await run();
      return;
    }
    const state = stateOf(await readAgain(operator, found.cluster));
    const needless = state && texts.needless[state];
    if (needless === undefined && !(await isConfirmed(texts, name))) return;
    // A command that the user has typed does less than ours: its start registers no administrator, and after its uninstall
    // Resume Setup would install the platform again.
    if (needless === undefined || verb !== 'stop') await run();
    if (needless === undefined && texts.confirmation !== undefined) tell(call, `${name}: ${texts.done}`);
    else void tellNextStep(operator.find(id), `${name}: ${needless ?? texts.done}`);
  };
}

/** The user may have typed a command since the last check. Undefined: the units can't be read now. */
async function readAgain(operator: LazyOperator, { id, name }: ClusterSnapshot): Promise<ClusterSnapshot | undefined> {
  const core = await operator.get();
  await withProgress(`Checking ${name}`, async ({ signal }) => {
    await core.refresh(id);
    signal.throwIfAborted();
  });
  const cluster = operator.find(id);
  return cluster?.unitsSeenAt === undefined && cluster?.quorum?.isHeld === true ? cluster : undefined;
}

/** A platform whose units are launched but don't all run yet counts as incomplete. */
function stateOf(cluster: ClusterSnapshot | undefined): PlatformSnapshot['state'] | undefined {
  if (cluster === undefined) return undefined;
  const state = platformState(cluster);
  const rows = cluster.units.filter(({ name, unavailable }) => isDeisUnit(name) && unavailable === undefined);
  const isSettled =
    state === 'complete'
      ? rows.every(isRunning)
      : state !== 'stopped' || (rows.every(hasStopped) && cluster.platform?.missing.length === 0);
  return state === 'unknown' ? undefined : isSettled ? state : 'incomplete';
}

async function isConfirmed({ confirmation }: Texts, name: string): Promise<boolean> {
  return (
    confirmation === undefined ||
    (await confirm(`${confirmation.button} on ${name}?`, confirmation.detail, confirmation.button))
  );
}

export const registerSwap = clusterCommand(
  {
    question: 'Which cluster do you want to register swapon.service on?',
    cluster: canBeChanged,
    needs: 'installation',
    allow: ['confirmed'],
  },
  async ({ core, cluster }, call, { operator }) => {
    const before = call.by === 'user' ? await readAgain(operator, cluster) : undefined;
    const swaps = before?.units.filter(({ name }) => name === cluster.software.swapUnit) ?? [];
    const already =
      swaps.length === cluster.nodes.length && swaps.length > 0 && swaps.every(isRunning) ? 'already ' : '';
    await withProgress(
      `Registering swapon.service on ${cluster.name}`,
      (context) => core.installation.registerSwap(cluster.id, context),
      'swap',
    );
    const result = `swapon.service is ${already}active on every node of ${cluster.name}.`;
    if (call.by === 'user') void tellNextStep(operator.find(cluster.id), result);
  },
);
