import type { StepProgress } from '../../core/model/cluster/requests';
import type { ClusterSnapshot, StepSnapshot } from '../../core/model/cluster/snapshot';
import { Target } from '../target';
import { CLUSTER_ICONS, groupIcon, STEP_ICONS } from '../rows/icons';
import { Row } from '../rows/row';

const STEP_WORDS: Record<StepSnapshot['state'], string> = {
  pending: '',
  running: 'in progress',
  done: 'done',
  failed: 'failed',
};

/** The steps of an unfinished plan. `note`: the progress of the running step. */
export function setupRow(cluster: ClusterSnapshot, note?: StepProgress): Row | undefined {
  const { steps } = cluster;
  const isDone = steps.every((step) => step.state === 'done');
  if (steps.length === 0 || (isDone && cluster.state !== 'creating' && cluster.state !== 'destroying')) {
    return undefined;
  }
  const done = steps.filter((step) => step.state === 'done').length;
  const isFailed = steps.some((step) => step.state === 'failed');
  return new Row({
    id: `${cluster.id}/setup`,
    label: cluster.state === 'destroying' ? 'Destroying' : 'Setup',
    description: `${done} of ${steps.length} steps done`,
    icon: groupIcon('checklist', isFailed ? 'failed' : undefined),
    context: 'setup',
    target: new Target(cluster.id),
    isExpanded: true,
    children: () =>
      steps.map((step) => (step === stoppedAt(cluster) ? stoppedRow(cluster, step) : stepRow(cluster, step, note))),
  });
}

/** The step at which a setup was cancelled or its window closed: the first that is not done. Undefined if a step has failed. */
function stoppedAt({ state, steps }: ClusterSnapshot): StepSnapshot | undefined {
  const isFailed = steps.some((step) => step.state === 'failed');
  return state === 'setupStopped' && !isFailed ? steps.find((step) => step.state !== 'done') : undefined;
}

function stoppedRow(cluster: ClusterSnapshot, { id, title }: StepSnapshot): Row {
  return new Row({
    id: `${cluster.id}/step/${id}`,
    label: title,
    description: 'stopped here',
    icon: CLUSTER_ICONS.setupStopped,
    context: 'step.failed',
    tooltip: `${title}\nThe setup stopped before this step. Run Resume Setup to continue.`,
    target: new Target(cluster.id),
  });
}

function stepRow(cluster: ClusterSnapshot, step: StepSnapshot, note: StepProgress | undefined): Row {
  const word = STEP_WORDS[step.state];
  const progress = note?.stepId === step.id ? note.detail : undefined;
  const detail = step.state === 'running' ? progress : step.detail;
  return new Row({
    id: `${cluster.id}/step/${step.id}`,
    label: step.title,
    description: detail,
    icon: STEP_ICONS[step.state],
    context: `step.${step.state}`,
    tooltip: [step.title, word, detail].filter(Boolean).join('\n'),
    screenReaderText: word === '' ? 'not started' : word,
    target: new Target(cluster.id),
    ...(step.state === 'failed' ? { command: { command: 'deis.log.show', title: 'Show Extension Log' } } : {}),
  });
}
