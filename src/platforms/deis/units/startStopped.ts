import { withNode } from '../../../core/nodes/nodes';
import type { Run } from '../../../core/ports/step';
import { systemctl } from '../../../core/nodes/systemctl';

/** A unit that does not run on a node although fleet has launched it. */
export interface StoppedUnit {
  readonly unit: string;
  readonly node: string;
}

/** fleet does not start a unit again that was stopped on its node with systemctl. So systemctl starts it. */
export async function startStopped(run: Run, stopped: readonly StoppedUnit[]): Promise<void> {
  for (const { unit, node } of stopped) {
    await withNode(run, node, (connection) => connection.exec(systemctl.start(unit), { signal: run.signal }));
  }
}
