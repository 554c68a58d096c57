/** Swarm restarts a process after a fixed delay, and each restart adds to Raft's log. So the leader lengthens the delay in a crash loop. */
import { MINUTE } from '../system/timing';

export const RESTART_SECONDS = 2;
const LONGER_SECONDS = [10, 30, 60];
/** This must be less than the number of incidents that a node remembers. */
const MAX_AWAITED = 9;

interface Restarts {
  readonly restartSeconds: number;
  /** When the service got that delay. */
  readonly writtenAt: number;
  readonly count: number;
  readonly running: number;
  /** Replacing the processes may erase data on their disks. */
  readonly mayHaveData?: boolean;
}

/** The delay that a service should have. A change replaces its processes, so the delay grows only while none runs. */
export function nextRestartSeconds(
  { restartSeconds, writtenAt, count, running, mayHaveData = false }: Restarts,
  ends: readonly number[],
  time: number,
): number {
  const isLooping = running === 0 && ends.filter((at) => at > writtenAt).length >= Math.min(3 * count, MAX_AWAITED);
  if (isLooping) return LONGER_SECONDS.find((seconds) => seconds > restartSeconds) ?? restartSeconds;
  const hasRecovered = running >= count && ends.every((at) => time - at > 2 * MINUTE);
  return hasRecovered && !mayHaveData ? RESTART_SECONDS : restartSeconds;
}
