import type { PlatformVerb } from '../../core/model/requests';
import { clusterCommand } from '../calls/frames';
import { canBeChanged } from '../calls/nodes';
import type { Command } from '../calls/services';
import { confirm, tell } from '../dialogs';
import { withProgress } from '../progress';
import { resolveTarget } from '../target';

interface Texts {
  readonly question: string;
  readonly progress: string;
  readonly done: string;
  /** Asks for confirmation, because the apps become unavailable. */
  readonly confirmation?: { readonly detail: string; readonly button: string };
}

/** `configure` is in configurePlatform.ts. */
type Verb = Exclude<PlatformVerb, 'configure'>;

const TEXTS: Record<Verb, Texts> = {
  install: {
    question: 'Which cluster do you want to install the platform on?',
    progress: 'Installing the platform',
    done: 'Platform installed. Next, run Start Platform.',
  },
  start: {
    question: 'Which cluster do you want to start the platform on?',
    progress: 'Starting the platform',
    done: 'Platform started.',
  },
  stop: {
    question: 'Which cluster do you want to stop the platform on?',
    progress: 'Stopping the platform',
    done: 'Platform stopped.',
    confirmation: {
      detail: 'All apps are unavailable until you start it again. No data is deleted.',
      button: 'Stop Platform',
    },
  },
  uninstall: {
    question: 'Which cluster do you want to uninstall the platform from?',
    progress: 'Uninstalling the platform',
    done: 'Platform uninstalled. The nodes are still running.',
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
    if (call.by === 'program') {
      call.args.allow('cluster', 'confirmed');
    }
    const found = await resolveTarget(operator, call, {
      question: texts.question,
      cluster: canBeChanged,
      needs: 'installation',
    });
    if (found === undefined || (call.by === 'user' && !(await isConfirmed(texts, found.cluster.name)))) {
      return;
    }
    const { cluster } = found;
    const core = await operator.get();
    await withProgress(
      `${texts.progress} of ${cluster.name}`,
      (context) => core.installation.run(cluster.id, verb, context),
      verb,
    );
    tell(call, `${cluster.name}: ${texts.done}`);
  };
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
  async ({ core, cluster }, call) => {
    await withProgress(
      `Registering swapon.service on ${cluster.name}`,
      (context) => core.installation.registerSwap(cluster.id, context),
      'swap',
    );
    tell(call, `swapon.service is active on every node of ${cluster.name}.`);
  },
);
