import { UNITS } from '../../protocol';
import type { ClusterView } from '../cluster/clusterView';
import { readOwnSwarm } from '../cluster/members';
import { hasFailed } from '../cluster/swarmFailure';
import { mustRun } from '../system/program';
import { log, now, SECOND } from '../system/timing';
import { changeMembers } from './membership';

/**
 * Restarts a Docker whose Swarm did not start. The usual cause is a private address that came after Docker, as that of a VPN does. The
 * agent only runs once the address is there. Such a node has no vote and no processes to lose.
 */
export class SwarmGuard {
  readonly #view: ClusterView;
  readonly #isDiskFull: () => Promise<boolean>;
  #restarts = 0;
  #nextAt = 0;

  constructor(view: ClusterView, isDiskFull: () => Promise<boolean>) {
    this.#view = view;
    this.#isDiskFull = isDiskFull;
  }

  async run(): Promise<void> {
    const { failure, hasQuorum } = this.#view;
    if (hasQuorum) [this.#restarts, this.#nextAt] = [0, 0];
    // With a full disk Docker would not start again.
    if (failure === undefined || failure.isExpired || now() < this.#nextAt || (await this.#isDiskFull())) return;
    await changeMembers(this.#view, async () => {
      if (!hasFailed(await readOwnSwarm())) return;
      // The pauses grow quickly, because each restart also stops the owner's own containers.
      this.#nextAt = now() + 60 * SECOND * 5 ** this.#restarts++;
      log(`Swarm did not start: ${failure.reason}. Restarting Docker.`);
      await mustRun(['systemctl', 'restart', UNITS.docker]);
    });
  }
}
