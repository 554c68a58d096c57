/** The rules by which `apps/changes/gate.ts` judges a change. */
import type { RuleCode } from '../../core/model/gate';
import type { Rule } from '../apps/agent';
import { staleCommit } from './commits';
import { erasesFiles } from './files';
import { leavesData } from './outsideData';
import { rowSecurity } from './rowSecurity';
import { workRuns } from './runningWork';
import { newSteps, openSql, unfinishedInit } from './sql';

export const RULES: Readonly<Record<RuleCode, Rule>> = {
  erasesFiles,
  leavesData,
  staleCommit,
  workRuns,
  newSteps,
  openSql,
  unfinishedInit,
  rowSecurity,
};
