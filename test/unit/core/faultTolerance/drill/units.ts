import { toDrillUnit, type DrillUnit } from '../../../../../src/core/faultTolerance/drill/drillUnit';
import { unitSeen } from '../../../../samples';
import { DEIS } from '../../../../software';

export const unit = (name: string, node: number, words = 'active running'): DrillUnit =>
  toDrillUnit({ software: DEIS, nodes: [] }, unitSeen(name, words, node));
