/** Tells which causes of a failure a change rules out. */
import type { Source } from '../../../core/deploy/diagnosis/rule';
import type { AppRecord } from '../../cluster/appRecord';
import type { ChangeKind } from './changeKind';

const WITHOUT_NEW_CODE = new Map<string | undefined, Source['onlyChange']>([
  ['config', 'variables'],
  ['rollback', 'rollback'],
  ['restart', 'nothing'],
  ['scale', 'nothing'],
] satisfies [ChangeKind, Source['onlyChange']][]);

/** For the record with the change's lock. The code of a process type that does not run may never have run. */
export const findOnlyChange = ({ change, scale }: AppRecord, type?: string): Source['onlyChange'] =>
  type === undefined || (scale[type] ?? 0) > 0 ? WITHOUT_NEW_CODE.get(change?.job) : undefined;
