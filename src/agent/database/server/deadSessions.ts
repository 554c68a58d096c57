/**
 * Frees the locks of a dead node. Keepalives end its idle sessions, but not one with a reply under way. `tcp_user_timeout` would, but it
 * can't tell a dead node from a client that pauses.
 */
import type { Agent } from '../../apps/agent';
import { addressesOf } from '../../cluster/clusterView';
import type { DatabaseServerRecord } from '../../cluster/databaseServerRecord';
import { Durations, SECOND } from '../../system/timing';
import { routerAnswers } from '../../upkeep/turn';
import { quoteText, runSql } from '../sql';
import { readPatroni } from './clients';
import { readCopies } from './status';

const DEAD_MS = 20 * SECOND;
/** The kernel asks a client that has paused at least every two minutes, and then learns of its reboot. */
const RECENT_BOOT_SECONDS = 180;

export class DeadSessions {
  readonly #silent = new Durations();

  constructor(private readonly agent: Agent) {}

  /** A node whose agent has stopped still serves its apps. */
  async #isSilent(address: string): Promise<boolean> {
    if (this.agent.peers.answers(address)) return false;
    const [routes, patroni] = await Promise.all([routerAnswers(address), readPatroni(address)]);
    return !routes && patroni === undefined;
  }

  async run(server: DatabaseServerRecord): Promise<void> {
    const { address: own, view, database } = this.agent;
    const all = new Set([...addressesOf(view.known.members), ...server.members.map(({ address }) => address)]);
    const others = database.primary === undefined ? [] : [...all].filter((address) => address !== own);
    const silent = await Promise.all(others.map(async (address) => ((await this.#isSilent(address)) ? [address] : [])));
    const dead = this.#silent.longerThan(DEAD_MS, silent.flat()).map((address) => ({ address, seconds: 0 }));
    // A node can be back before it counts as dead. Its report is some seconds old.
    const rebooted = readCopies(this.agent).flatMap(({ address, uptime = Infinity }) =>
      others.includes(address) && uptime < RECENT_BOOT_SECONDS ? { address, seconds: uptime + 15 } : [],
    );
    const conditions = [...dead, ...rebooted].map(
      ({ address, seconds }) =>
        `(host(client_addr) = ${quoteText(address)} AND backend_start < now() - interval '${seconds} s')`,
    );
    if (conditions.length > 0)
      await runSql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity
        WHERE backend_type = 'client backend' AND (${conditions.join(' OR ')})`);
  }
}
