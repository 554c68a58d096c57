import { BUSYBOX, removeContainer, LABEL } from '../../docker/containers';
import { runProgram } from '../../system/program';
import type { RunData } from './folderMount';
import { createContainer } from './oneOff';

/** Every command of a script is BusyBox's, so the image needs none. */
const BUSYBOX_AS_B = `export B=${BUSYBOX}`;

/** Runs a script of ours in a new container of a release, as the image's user. `$B` is BusyBox. Resolves with the exit code. */
export async function runImageScript(
  data: RunData,
  [script, ...words]: readonly [script: string, ...string[]],
  signal: AbortSignal,
  onLine: (line: string) => void,
): Promise<number> {
  const id = await createContainer(data, {
    entrypoint: [BUSYBOX, 'sh', '-c', `${BUSYBOX_AS_B}\n${script}`, ...words],
    labels: { [LABEL.owner]: `${process.pid}` },
    hostConfig: { LogConfig: { Type: 'none' } },
  });
  return await runProgram(['docker', 'start', '--attach', id], { signal, onLine }).finally(() => removeContainer(id));
}
