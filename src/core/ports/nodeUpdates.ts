import type { Misfit } from '../model/misfits';
import type { Run } from './step';

/** The platform's part of Update Nodes. Core counts the votes and reboots. */
export interface NodeUpdates {
  /** The apps on the nodes in scope that would not fit after the update. It installs nothing. */
  findMisfits(run: Run): Promise<Misfit[]>;
  /** Makes the nodes in scope able to drain. */
  prepare(run: Run): Promise<void>;
  /**
   * Runs `work` while the node has no processes and no other node is being updated. The node takes processes again afterwards, also if
   * this computer is gone. `ensureDrained` resolves when that still holds.
   */
  whileDrained(run: Run, name: string, work: (ensureDrained: () => Promise<void>) => Promise<void>): Promise<void>;
  /** Updates the node's packages and the platform's own programs. */
  install(run: Run, name: string): Promise<void>;
  /** After the reboot: resolves when the node can run every app. */
  waitUntilServing(run: Run, name: string): Promise<void>;
}
