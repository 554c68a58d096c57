import type { Journal, NodeChange } from './journal';

const VERBS: Readonly<Record<NodeChange['verb'], string>> = {
  replace: 'Replacing',
  add: 'Adding',
  remove: 'Removing',
};

/** "Replacing deis-3 is not finished. Run Resume Setup to continue." */
export const describeUnfinished = ({ verb, node }: NodeChange): string =>
  `${VERBS[verb]} ${node} is not finished. Run Resume Setup to continue.`;

/** Shown on the cluster while no operation runs. Resume Setup finishes Recover Quorum first. */
export function unfinishedChange({ nodeChange, recovery }: Journal, isBusy: boolean): string | undefined {
  if (isBusy) return undefined;
  if (recovery !== undefined) return 'Recover Quorum is not finished. Run Resume Setup to continue.';
  return nodeChange === undefined ? undefined : describeUnfinished(nodeChange);
}
