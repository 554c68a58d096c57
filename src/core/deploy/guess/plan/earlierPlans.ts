/** A folder keeps the rules of its first release, because what a newer rule decides would look like an edit of its files. */
import type { Situation } from './plan';

/** The kept plans that were first made after version 0.6.0 have this among their parts, which older agents store too. */
export const RULES_MARK = 'rules/2';

/** An earlier plan gets this among its parts once today's rules have read its folder. */
export const REREAD_MARK = 'reread/2';

export const isEarlierPlan = ({ keptIds = [] }: Situation): boolean =>
  keptIds.length > 0 && !keptIds.includes(RULES_MARK);
