import type { Replies } from '../ports/nodeConnection';
import type { OperationRunner } from './operationRunner';
import type { OperatorParts } from './operatorParts';

/** The same parts, but all that opens a cluster through them shares these replies. Don't wait for a state with them: it would never change. */
export function withReplies(parts: OperatorParts, replies: Replies = new Map()): OperatorParts {
  const runner = Object.create(parts.runner) as OperationRunner;
  runner.open = async (clusterId, signal) => ({ ...(await parts.runner.open(clusterId, signal)), replies });
  return { ...parts, runner };
}
