import { invalidInput, type ClusterError, type RetryCommand } from '../errors';

/** The guide's steps that follow once the nodes have formed a cluster, in their order, with the command that does each. */
export const GUIDE_STEPS = {
  swap: { title: 'Register swapon.service', remedy: 'registerSwap' },
  configure: { title: 'Configure Platform', remedy: 'configurePlatform' },
  install: { title: 'Install Platform', remedy: 'installPlatform' },
  start: { title: 'Start Platform', remedy: 'startPlatform' },
  openPorts: { title: 'Open Router Ports', remedy: 'openRouterPorts' },
} as const satisfies Record<string, RetryCommand>;

export type GuideStepId = keyof typeof GUIDE_STEPS;

/** A step of a cluster that the user sets up step by step. */
export interface GuideStep {
  readonly id: GuideStepId;
  /** The guide's command, as it is typed on a node. */
  readonly command: string;
  readonly explanation: string;
  /** As the cluster shows it, because the user may have typed the command. */
  readonly isDone: boolean;
}

export const nextStepOf = ({
  guideSteps = [],
}: {
  readonly guideSteps?: readonly GuideStep[] | undefined;
}): GuideStep | undefined => guideSteps.find(({ isDone }) => !isDone);

/** The error of a command that needs the step `missing`. `fact` is a whole sentence. */
export function missingStep(fact: string, missing: GuideStepId): ClusterError {
  const { title, remedy } = GUIDE_STEPS[missing];
  return invalidInput(`${fact} Run ${title} first.`, remedy);
}
