/** A folder keeps the rules of its first release, because what a newer rule decides would look like an edit of its files. */
import { FIRST_RULES, type KeptPlan } from '../../../model/keptPlan';
import type { Situation } from './plan';

export type KeptLayout = Pick<KeptPlan, 'parts' | 'folders' | 'rulesVersion'>;

/** What the rules know of a kept plan. */
export const situationOf = ({
  parts,
  folders,
  rulesVersion,
}: KeptLayout): Pick<Situation, 'keptIds' | 'keptFolders' | 'rulesVersion'> => ({
  keptIds: Object.keys(parts),
  keptFolders: folders,
  rulesVersion,
});

export const isEarlierPlan = ({ keptIds = [], rulesVersion = FIRST_RULES }: Situation): boolean =>
  keptIds.length > 0 && rulesVersion === FIRST_RULES;
