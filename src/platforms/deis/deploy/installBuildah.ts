import { ClusterError } from '../../../core/model/errors';
import { splitLines } from '../../../core/parse/lines';
import { excerpt } from '../../../core/parse/reply';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { DeployContext } from '../../../core/ports/apps';
import script from './installBuildah.sh';

/** Three attempts, each of which may wait a minute for another apt. */
const INSTALL_MS = 15 * 60_000;

export class NoBuildah extends ClusterError {}

/** Installs Debian's buildah if the node has none. @throws NoBuildah */
export async function installBuildah(node: NodeConnection, signal: AbortSignal, context: DeployContext): Promise<void> {
  const { name } = node.endpoint;
  const { exitCode, stderr } = await node.exec(['sudo', 'nice', 'bash', '-c', script], {
    signal,
    timeoutMs: INSTALL_MS,
    onStdout: () => context.report(`Installing buildah on ${name} (first build only)`, 0.06),
  });
  if (exitCode === 0) return;
  context.write(stderr);
  const lines = splitLines(stderr);
  const errors = lines.filter((line) => line.startsWith('E: '));
  // apt's last error is often advice only.
  const reason = errors.findLast((line) => !/^E: Unable to (?:fetch some|acquire|lock)/.test(line)) ?? lines.at(-1);
  throw new NoBuildah(
    `apt could not install buildah on ${name}: ${excerpt(reason ?? '', 200)}. The node must reach Debian's mirror, and apt must not already be running there. Deploy again in a few minutes.`,
    { code: 'downloadFailed' },
  );
}
