import { runCommand, succeeds, writeFile } from '../../../../core/ssh/command';
import { onEachNode } from '../../../../core/ssh/nodes';
import type { Run } from '../../../../core/ports/step';
import { program } from '../shared/nodeFiles';
import script from './docker.sh';

/** Units look for `docker` in this folder first. Logins don't look there. */
export const DOCKER_WRAPPER = program('/usr/local/sbin/docker', script);

/** For nodes whose user data lacked the wrapper. One that does not answer gets it at a later deploy. */
export async function allowLowPorts(run: Run): Promise<void> {
  const { signal } = run;
  const { path, content } = DOCKER_WRAPPER;
  await onEachNode(run, async (node) => {
    if (await succeeds(node, ['test', '-x', path], signal)) return;
    // Units ignore the file until it is executable.
    await writeFile(node, path, content, signal);
    await runCommand(node, ['sudo', 'chmod', '755', path], { signal });
  });
}
