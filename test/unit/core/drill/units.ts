import assert from 'node:assert/strict';
import { toDrillUnits, type DrillUnit } from '../../../../src/core/drill/drillUnit';
import { unitSeen } from '../../../samples';
import { DEIS, inFleet } from '../../../software';

export const unit = (name: string, node: number, words = 'active running'): DrillUnit =>
  toDrillUnits({ software: DEIS, nodes: [] }, inFleet([unitSeen(name, words, node)]))[0] ?? assert.fail();
