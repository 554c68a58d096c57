import * as v from 'valibot';
import { FaultSchema, type Fault } from '../../../practice/src/protocol';
import { ClusterError } from '../model/errors';

/** A fault as a program wrote it. @throws ClusterError invalidInput, with what is wrong in it */
export function parseFault(value: unknown): Fault {
  const result = v.safeParse(FaultSchema, value);
  if (result.success) return result.output;
  const [issue] = result.issues;
  const where = v.getDotPath(issue);
  throw new ClusterError(`Invalid fault: ${where === null ? '' : `${where}: `}${issue.message}.`, {
    code: 'invalidInput',
  });
}
