/**
 * After a split, the leader may mark a node as down just after it has registered again. Its session then lives on, so it never
 * registers anew: it votes, but gets no process until the next election. A restart of its Docker ends that session.
 */
import { quorumSize } from '../../core/model/quorum';
import { UNITS } from '../../protocol';
import type { ClusterView } from '../cluster/clusterView';
import type { SwarmMember } from '../cluster/members';
import { mustRun } from '../system/program';
import { log, now, Durations, MINUTE } from '../system/timing';

/** A node without a session tries again every few seconds. */
const STUCK_MS = MINUTE;
const PAUSE_MS = 10 * MINUTE;

/** The one manager that may restart: it votes but is down, and the quorum can spare it. */
export function findStuck(members: readonly SwarmMember[]): SwarmMember | undefined {
  const managers = members.filter(({ isManager }) => isManager);
  const voting = managers.filter(({ isReachable }) => isReachable);
  return voting.length > quorumSize(managers.length) ? voting.find(({ state }) => state === 'down') : undefined;
}

export class SessionGuard {
  readonly #view: ClusterView;
  readonly #isDiskFull: () => Promise<boolean>;
  readonly #stuck = new Durations();
  #restartedAt = -Infinity;

  constructor(view: ClusterView, isDiskFull: () => Promise<boolean>) {
    this.#view = view;
    this.#isDiskFull = isDiskFull;
  }

  async run(): Promise<void> {
    const { hasQuorum, known } = this.#view;
    const stuck = hasQuorum ? findStuck(known.members) : undefined;
    // With a full disk Docker would not start again.
    const isOwn = stuck !== undefined && stuck.id === known.nodeId && !(await this.#isDiskFull());
    if (this.#stuck.longerThan(STUCK_MS, isOwn ? ['own'] : []).length === 0) return;
    if (now() - this.#restartedAt < PAUSE_MS) return;
    this.#restartedAt = now();
    log('The leader has reported this node as down for a minute, although it votes. Restarting Docker.');
    await mustRun(['systemctl', 'restart', UNITS.docker]);
  }
}
