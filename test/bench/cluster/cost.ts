import { readdirSync, readFileSync } from 'node:fs';

/** Linux reports processor time in hundredths of a second. */
const TICKS_PER_SECOND = 100;

export interface Cost {
  readonly seconds: number;
  /** Summed over all cores. */
  readonly processorSeconds: number;
}

/** The user and system time of a process, and of its children that have ended. */
function readTicks(pid: string): number {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' ') ?? [];
    return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0);
  } catch {
    // The process has ended, so its parent has its time.
    return 0;
  }
}

/** The rig's /proc lists the nodes, their Docker and this program, but no other program of the computer. */
const readProcessorSeconds = (): number =>
  readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .reduce((sum, pid) => sum + readTicks(pid), 0) / TICKS_PER_SECOND;

/** Call the result when the work is done. */
export function startMeasuring(): () => Cost {
  const used = readProcessorSeconds();
  const start = performance.now();
  return () => ({ seconds: (performance.now() - start) / 1000, processorSeconds: readProcessorSeconds() - used });
}
