/** The memory that the processes of each app use, as the guard counts it: with swap, and without cached files. */
import type { Peers, Report } from '../cluster/peers';
import { MB } from './budget';
import type { Workload } from './workloads';

type Measured = Pick<Workload, 'process'> & { readonly used: number };

/** For the node's report. Builds and one-off commands belong to no process. */
export const reportMemory = (measured: readonly Measured[]): Report['memory'] =>
  measured.flatMap(({ process, used }) =>
    process === undefined ? [] : { app: process.app, mb: Math.ceil(used / MB) },
  );

/** Undefined if the app has no process, or if one runs on a node whose agent is too old to tell. */
export function sumMemory(peers: Peers, name: string): number | undefined {
  const reports = peers.living
    .flatMap((address) => peers.lastReport(address) ?? [])
    .filter(({ containers }) => containers.some(({ app }) => app === name));
  if (reports.some(({ memory }) => memory === undefined)) return undefined;
  const own = reports.flatMap(({ memory = [] }) => memory.filter(({ app }) => app === name));
  return own.reduce((sum, { mb }) => sum + mb, 0) || undefined;
}
