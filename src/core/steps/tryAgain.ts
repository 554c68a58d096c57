import { GUIDE_STEPS } from '../model/cluster/guideSteps';
import type { PlatformVerb } from '../model/cluster/requests';
import type { Run } from '../ports/step';
import type { RetryCommand } from '../model/errors';

export const PLATFORM_COMMANDS: Readonly<Record<PlatformVerb, RetryCommand>> = {
  configure: GUIDE_STEPS.configure,
  install: GUIDE_STEPS.install,
  start: GUIDE_STEPS.start,
  stop: { title: 'Stop Platform', remedy: 'stopPlatform' },
  uninstall: { title: 'Uninstall Platform', remedy: 'uninstallPlatform' },
};
export const REPAIR_COMMAND: RetryCommand = { title: 'Repair Cluster', remedy: 'repairCluster' };
export const UPDATE_COMMAND: RetryCommand = { title: 'Update Nodes', remedy: 'updateNodes' };
export const RESIZE_COMMAND: RetryCommand = { title: 'Resize Nodes', remedy: 'resizeNodes' };

/** The last sentence of an error: "Run Start Platform to try again." */
export const tryAgain = ({ command }: Pick<Run, 'command'>): string =>
  command === undefined ? 'Run Resume Setup to try again.' : `Run ${command.title} to try again.`;
