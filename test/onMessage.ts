import { describeProgress, type OperationContext } from '../src/core/model/cluster/requests';

/** A `report` that passes on the progress as the user reads it. */
export const onMessage =
  (listener: (message: string) => void): OperationContext['report'] =>
  (step, _fraction, progress) =>
    listener(describeProgress(step, progress));
