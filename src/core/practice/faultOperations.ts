import * as v from 'valibot';
import { FaultSchema, type Fault } from '../../../practice/src/protocol';
import { invalidInput } from '../model/errors';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import type { ProviderName } from '../model/machines/providers';
import type { FaultWatch } from './faultWatch';

/** Simulated failures. */
export type FaultOperations = ReturnType<typeof createFaultOperations>;

export const createFaultOperations = (watch: FaultWatch) => ({
  /** As last read; `onDidChange` fires when they change. */
  active: () => watch.active,
  /** `fault` is as defined in `practice/src/protocol.ts`. Rejects with invalidInput or notFound. */
  start: async (provider: ProviderName, fault: unknown) => ({
    ...(await watch.add(provider, parseFault(fault))),
    provider,
  }),
  /** Ends one failure, or all if `faultId` is omitted. */
  end: (provider: ProviderName, faultId?: string) => watch.remove(provider, faultId),
});

/** API failures affect every cluster of the provider; others affect the clusters whose droplets they name. */
export function withFaults(cluster: ClusterSnapshot, watch: FaultWatch): ClusterSnapshot {
  const faults = watch.activeIn(cluster.provider).filter(({ fault }) => {
    const ids = 'dropletId' in fault ? [fault.dropletId] : 'groups' in fault ? fault.groups.flat() : undefined;
    return ids === undefined || cluster.nodes.some(({ instanceId }) => ids.includes(instanceId));
  });
  return faults.length === 0 ? cluster : { ...cluster, faults };
}

/** A fault as an API caller wrote it. @throws ClusterError invalidInput, with what is wrong in it */
function parseFault(value: unknown): Fault {
  const result = v.safeParse(FaultSchema, value);
  if (result.success) return result.output;
  const [issue] = result.issues;
  const where = v.getDotPath(issue);
  throw invalidInput(`Invalid fault: ${where === null ? '' : `${where}: `}${issue.message}.`);
}
