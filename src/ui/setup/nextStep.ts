import { hasAbility } from '../../core/model/cluster/abilities';
import { isShielded } from '../../core/model/cluster/exposure';
import { GUIDE_STEPS, nextStepOf } from '../../core/model/cluster/guideSteps';
import type { RetryCommand } from '../../core/model/errors';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { showInfo } from '../dialogs';
import { runRemedy } from '../reportError';
import { Target } from '../target';

interface Advice {
  readonly sentence: string;
  readonly command: RetryCommand;
}

const advise = (command: RetryCommand, before = ''): Advice => ({
  sentence: `${before}Next, run ${command.title}.`,
  command,
});

/** What brings the cluster closer to a platform that serves apps. Undefined: nothing is left, or it is unknown. */
function findAdvice(cluster: ClusterSnapshot): Advice | undefined {
  const { state, platform, exposure, software } = cluster;
  const areClosed = exposure !== undefined && isShielded(exposure, software.publicPorts);
  const next = nextStepOf(cluster);
  if (next !== undefined) {
    const command = GUIDE_STEPS[next.id];
    // That step may have failed after it opened the ports, such as at the DNS records.
    if (next.id === 'openPorts')
      return advise(command, areClosed ? 'Its ports are still closed. ' : 'The setup has not finished. ');
    return { sentence: `Next, run ${command.title}, or type in an SSH terminal: ${next.command}`, command };
  }
  if (state === 'setupStopped')
    return advise({ title: 'Resume Setup', remedy: 'resumeSetup' }, 'The setup has not finished. ');
  if (!hasAbility(cluster, 'installation') || cluster.unitsSeenAt !== undefined) return undefined;
  if (platform === undefined || platform.state === 'notInstalled') return advise(GUIDE_STEPS.install);
  if (platform.state !== 'complete') return advise(GUIDE_STEPS.start);
  return areClosed ? advise(GUIDE_STEPS.openPorts, 'Its ports are closed. ') : undefined;
}

/** Reports a result, and offers the step that follows. Don't await it: a notification may stay open for hours. */
export async function tellNextStep(cluster: ClusterSnapshot | undefined, result: string): Promise<void> {
  const advice = cluster && findAdvice(cluster);
  if (cluster === undefined || advice === undefined) {
    await showInfo(result);
    return;
  }
  const { title, remedy } = advice.command;
  if ((await showInfo(`${result} ${advice.sentence}`, title)) === title)
    await runRemedy(remedy, new Target(cluster.id));
}
