import type { ClusterSnapshot } from '../model/snapshot';
import type { Run } from '../ports/step';

const CONNECT_MS = 5_000;

/** Whether a node that is up accepts a connection from this computer. */
export async function isPortOpen(run: Run, { nodes }: ClusterSnapshot, port: number): Promise<boolean> {
  const { computer, clock, dialer } = run.provider;
  if (computer !== undefined) return true;
  const deadline = clock.deadline(CONNECT_MS, run.signal);
  const tries = nodes
    .flatMap(({ state, publicAddress }) => (state === 'ready' ? (publicAddress ?? []) : []))
    .map(async (address) => (await dialer.connect(address, port, deadline.signal)).destroy());
  try {
    return (await Promise.allSettled(tries)).some(({ status }) => status === 'fulfilled');
  } finally {
    deadline.dispose();
  }
}
