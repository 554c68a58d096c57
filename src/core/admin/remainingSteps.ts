import type { ClusterSpec } from '../model/cluster/cluster';
import { GUIDE_STEPS, type GuideStepId } from '../model/cluster/guideSteps';
import { forgetFailedResume } from '../operations/finishedSetup';
import type { Platform } from '../ports/platform';
import { unverified, type Step } from '../ports/step';
import { installationPlan } from '../setup/createPlan';

/** Comes first in the plan of a command, and ends it if an earlier step of the guide is missing. */
export const orderSteps = ({ installation }: Platform, step: GuideStepId): Step[] =>
  installation === undefined
    ? []
    : [
        {
          id: 'earlierSteps',
          title: `Check what ${GUIDE_STEPS[step].title} needs`,
          observe: () => Promise.resolve(false),
          apply: (run) => installation.refuseEarly(run, step),
          verify: unverified, // It changes nothing.
        },
      ];

/** Ends a step-by-step setup with the plan of a whole setup, so that both give the same cluster. Steps that are done are skipped. */
export const remainingSteps = (spec: ClusterSpec, platform: Platform): Step[] => [
  ...installationPlan(asWholeSetup(spec), platform),
  endStep,
];

function asWholeSetup(spec: ClusterSpec): ClusterSpec {
  const whole = { ...spec };
  delete whole.stepByStep;
  return whole;
}

const endStep: Step = {
  id: 'endStepByStep',
  title: 'Finish the setup',
  observe: ({ journal }) => Promise.resolve(journal.data.spec.stepByStep !== true),
  apply: ({ journal }) =>
    journal.change((data) => {
      data.spec = asWholeSetup(data.spec);
      forgetFailedResume(data);
    }),
};
