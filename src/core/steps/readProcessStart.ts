import { readFile } from 'node:fs/promises';

/**
 * The start time of a process in clock ticks since boot: field 22 of /proc/PID/stat on Linux (proc(5)), counted from
 * the last parenthesis because the process name may contain any character. Undefined on other systems.
 */
export async function readProcessStart(pid: number): Promise<string | undefined> {
  try {
    const stat = await readFile(`/proc/${pid}/stat`, 'utf8');
    return stat
      .slice(stat.lastIndexOf(')') + 2)
      .split(' ')
      .at(19);
  } catch {
    return undefined;
  }
}
