import type { ExecResult } from '../../../../core/ports/nodeConnection';
import { DEISCTL } from './installDeisctl';

const OLD_CALL = 'timeout 60 fleetctl "$@")';
const NEW_CALL = 'SYSTEMD_PAGER=cat timeout --foreground 60 fleetctl "$@" </dev/null)';
/** sed puts a new file in place, so a deisctl that runs is not disturbed. */
const CORRECT = '! grep -qF "$2" "$1" || sudo sed -i "s|$2|$3|" "$1"';

interface Node {
  exec(command: readonly string[]): Promise<Pick<ExecResult, 'exitCode'>>;
}

/** On nodes of earlier versions, `deisctl status` and `journal` hang in a terminal. Their user data can't be changed. */
export async function correctDeisctl(node: Node, file = DEISCTL): Promise<void> {
  const { exitCode } = await node.exec(['sh', '-c', CORRECT, 'sh', file, OLD_CALL, NEW_CALL]);
  if (exitCode !== 0) throw new Error(`sed ended with ${exitCode}`);
}
