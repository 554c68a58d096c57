import { noticeLostQuorum } from '../../../core/provision/explain';
import { succeeds, runCommand } from '../../../core/ssh/command';
import { lastJournalLines } from '../../../core/ssh/journalctl';
import { nodesToAsk, onEachNode, withNode } from '../../../core/ssh/nodes';
import { activeState, systemctl } from '../../../core/ssh/systemctl';
import { waitFor } from '../../../core/steps/poll';
import { Stopwatch } from '../../../core/steps/stopwatch';
import { tryAgain } from '../../../core/steps/tryAgain';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run, Step } from '../../../core/ports/step';
import { DEISCTL, INSTALL_DEISCTL_UNIT, UNITS_FOLDER } from '../bases/deisctl/installDeisctl';
import { renderDeisctl } from '../bases/deisctl/renderDeisctl';
import { ORIGINAL_INSTALLER_URL, UNIT_FILES } from '../model/sources';

/** The service on the nodes starts at boot and gets this long before the first retry. */
const FIRST_RETRY_MS = 5_000;
const RETRY_INTERVAL_MS = 30_000;
const TIMEOUT_MS = 10 * 60_000;
const REFRESH_MS = 5 * 60_000;

/**
 * Waits until at least one node has deisctl and the platform's unit files, which each node installs by its user data.
 */
export const deisctlStep: Step = {
  id: 'deisctl',
  title: 'Wait for deisctl',

  observe: async (run) => (await findDeisctl(run)) !== undefined,

  async apply(run) {
    const sinceRetry = new Stopwatch(run.provider.clock);
    let pauseMs = FIRST_RETRY_MS;
    let reason: string | undefined;
    const isInstalled = async (): Promise<boolean> => {
      if ((await findDeisctl(run)) !== undefined) return true;
      if (sinceRetry.elapsedMs >= pauseMs) {
        reason = (await retryInstall(run)) ?? reason;
        run.report(reason ?? 'Installing deisctl');
        sinceRetry.reset();
        pauseMs = RETRY_INTERVAL_MS;
      }
      return false;
    };
    const isBundled = usesBundledDeisctl(run);
    const what = isBundled ? "Deis' unit files" : `deisctl from ${run.settings.installerUrl}`;
    const advice = isBundled
      ? `Set deis.mirrorUrl to a mirror. ${tryAgain(run)}`
      : 'Set deis.deisctl.installerUrl to a working installer and create a new cluster.';
    await waitFor(run, noticeLostQuorum(run, isInstalled), {
      timeoutMs: TIMEOUT_MS,
      message: () => `No node could download ${what}${reason === undefined ? '.' : `: ${reason}`} ${advice}`,
      remedy: 'openSettings',
    });
  },
};

const usesBundledDeisctl = (run: Run): boolean => run.settings.installerUrl === ORIGINAL_INSTALLER_URL;

/** The first node that has deisctl. Nodes that don't answer are skipped. */
async function findDeisctl(run: Run): Promise<string | undefined> {
  for (const name of nodesToAsk(run)) {
    try {
      if (await withNode(run, name, (node) => isReady(run, node))) {
        return name;
      }
    } catch (error) {
      run.signal.throwIfAborted();
      run.log.debug(`Can't check ${name} for deisctl: ${String(error)}`);
    }
  }
  return undefined;
}

/** Checks the unit files too: without them, `deisctl install` does nothing and exits with 0. */
async function isReady(run: Run, node: NodeConnection): Promise<boolean> {
  if (!(await succeeds(node, ['test', '-x', DEISCTL], run.signal))) {
    return false;
  }
  const { stdout } = await node.exec(['ls', UNITS_FOLDER], { signal: run.signal });
  const names = new Set(stdout.split(/\s+/));
  return UNIT_FILES.every(({ name }) => names.has(name));
}

/** Tries again on each node whose service is not running. Resolves with the first failure. */
async function retryInstall(run: Run): Promise<string | undefined> {
  const outcomes = await onEachNode(run, async (node) => {
    const { signal } = run;
    if ((await activeState(node, INSTALL_DEISCTL_UNIT, signal)) === 'activating') {
      return undefined;
    }
    const [lastLine] = await lastJournalLines(node, INSTALL_DEISCTL_UNIT, 1);
    if (!usesBundledDeisctl(run)) {
      await node.exec(systemctl.restart(INSTALL_DEISCTL_UNIT), { signal });
      return lastLine;
    }
    try {
      await installBundledDeisctl(run, node);
      return undefined;
    } catch (error) {
      signal.throwIfAborted();
      return error instanceof Error ? error.message : lastLine;
    }
  });
  return outcomes.flatMap((outcome) => ('value' in outcome && outcome.value !== undefined ? [outcome.value] : []))[0];
}

/**
 * Repairs nodes of earlier versions, whose installer no longer exists, and nodes that could not download the unit
 * files.
 */
async function installBundledDeisctl(run: Run, node: NodeConnection): Promise<void> {
  const { signal, provider } = run;
  if (!(await succeeds(node, ['test', '-x', DEISCTL], signal))) {
    const units = UNIT_FILES.map((file) => ({ ...file, url: provider.outside.urlForNodes(file.url) }));
    const write = 'mkdir -p "${1%/*}" && cat > "$1.new" && chmod 755 "$1.new" && mv "$1.new" "$1"';
    await runCommand(node, ['sudo', 'sh', '-c', write, 'sh', DEISCTL], { signal, stdin: renderDeisctl({ units }) });
  }
  await runCommand(node, ['sudo', DEISCTL, 'refresh-units', '-p', UNITS_FOLDER], { signal, timeoutMs: REFRESH_MS });
}

/** Runs work on a node that has deisctl. Waits for deisctl when no node has it. */
export async function onNodeWithDeisctl<T>(run: Run, work: (node: NodeConnection) => Promise<T>): Promise<T> {
  const name = await findDeisctl(run);
  if (name === undefined) {
    await deisctlStep.apply(run);
    return await onNodeWithDeisctl(run, work);
  }
  return await withNode(run, name, work);
}
