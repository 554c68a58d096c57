/** In the weekly window, each node that has a reboot due takes the turn, is drained, and reboots itself. */
import { existsSync } from 'node:fs';
import { isOpen, lastStart } from '../../core/model/cluster/reboots';
import { TURN } from '../../protocol/upkeep';
import type { Agent } from '../apps/agent';
import { updateReboots, type RebootsRecord } from '../cluster/rebootsRecord';
import { findDatabaseWork } from '../database/server/status';
import { withRedisWork } from '../redis/status';
import { replaceFile, RUN_FOLDER } from '../system/files';
import { mustRun } from '../system/program';
import { Durations, log, MINUTE, repeat, SECOND } from '../system/timing';
import { findAppsWithData } from '../upkeep/dataOnNode';
import { endTurn, findCommandDelay, findFault, findJobDelay, renewTurn, takeTurn } from '../upkeep/turn';
import { readRebootDueSince } from '../upkeep/upkeepStatus';
import { findUnhealthyNode, findUnrest, findHeldAddress } from './obstacles';

const RETURN_MS = 5 * MINUTE;
/** How long nothing may be in the way before a drain begins. Reports lag, and a node that has just returned is still starting. */
const CALM_MS = 30 * SECOND;
/** A boot removes this file. */
const BEFORE_BOOT = `${RUN_FOLDER}/rebooting`;

type Current = NonNullable<RebootsRecord['current']>;

/** The round that is open at `time`, unless it was stopped. */
function openRound({ window, round }: RebootsRecord, time: number): RebootsRecord['round'] {
  if (window === undefined || !isOpen(window, time)) return undefined;
  const start = lastStart(window, time);
  if (round?.start !== start) return { start, tried: [] };
  return round.isStopped === true ? undefined : round;
}

/** Changes the record, unless another node has changed `current` since it was read. */
const advance = (current: Current, edit: (record: RebootsRecord) => Partial<RebootsRecord>): Promise<RebootsRecord> =>
  updateReboots((record) => {
    const { address, stage, since } = record.current ?? {};
    const isSame = address === current.address && stage === current.stage && since === current.since;
    return isSame ? { ...record, ...edit(record) } : record;
  });

/** The loop for weekly reboots, which runs on every node. Its state is in the record, so it continues after any restart. */
class RebootRounds {
  readonly #calm = new Durations();
  #waitsFor: string | undefined;

  constructor(private readonly agent: Agent) {}

  async run(): Promise<void> {
    const { view, peers } = this.agent;
    const { reboots } = view.known.state;
    const { time } = peers;
    const isIdle = view.hasQuorum && reboots?.current === undefined;
    if (!isIdle) this.#calm.longerThan(CALM_MS, []);
    if (reboots === undefined || time === undefined || !view.hasQuorum) return;
    await (reboots.current === undefined ? this.#begin(reboots, time) : this.#continue(time));
  }

  async #continue(time: number): Promise<void> {
    const { address, view } = this.agent;
    // A step that is repeated from an outdated record would drain the node again, or end the turn of Update Nodes.
    await view.refresh();
    const { current, window } = view.known.state.reboots ?? {};
    if (current === undefined) return;
    if (current.address !== address) await this.#supervise(current, time);
    else if (current.stage === 'draining') await this.#drain(current, window !== undefined, time);
    else await this.#return(current);
  }

  #tell(waitsFor: string | undefined): void {
    if (waitsFor !== undefined && waitsFor !== this.#waitsFor) log(`The weekly reboot waits, because ${waitsFor}.`);
    this.#waitsFor = waitsFor;
  }

  /** With the leader last, there is only one election. A node on which an app keeps data is left out. */
  #isNext({ tried }: NonNullable<RebootsRecord['round']>): boolean {
    const { address, view, peers } = this.agent;
    const due = view.known.members
      .map((member) => member.address)
      .filter((each) => !tried.includes(each) && peers.lastReport(each)?.rebootDueSince !== undefined)
      .filter((each) => findAppsWithData(this.agent, each).length === 0);
    return due.includes(address) && (!view.isLeader || due.length === 1);
  }

  async #begin(reboots: RebootsRecord, time: number): Promise<void> {
    const { agent } = this;
    const { address } = agent;
    const { turn, cron = [] } = agent.view.known.state;
    const round = openRound(reboots, time);
    const isNext = round !== undefined && this.#isNext(round) && turn?.address === undefined;
    const appsWithRuns = cron.flatMap(({ app, run }) => (run?.node === address ? app : []));
    const obstacle = isNext ? ((await findUnhealthyNode(agent)) ?? findUnrest(agent)) : undefined;
    const isCalm = this.#calm.longerThan(CALM_MS, isNext && obstacle === undefined ? ['calm'] : []).length > 0;
    const job = isNext ? (findJobDelay(appsWithRuns) ?? (await findCommandDelay())) : undefined;
    this.#tell(obstacle ?? job);
    if (!isCalm || job !== undefined) return;
    await updateReboots((record) => {
      const open = openRound(record, time);
      if (record.current !== undefined || open === undefined || open.tried.includes(address)) return record;
      const current = { address, stage: 'draining', since: time } as const;
      return { ...record, current, round: { ...open, tried: [...open.tried, address] } };
    });
  }

  /** The turn ends first, because nothing would end it once the record has forgotten the node. */
  async #end(current: Current, outcome: string, edit: Parameters<typeof advance>[1] = () => ({})): Promise<void> {
    await endTurn({ address: current.address, purpose: 'reboot', isWeekly: true });
    await advance(current, (record) => ({ current: undefined, ...edit(record) }));
    log(`The weekly reboot of ${current.address} ${outcome}.`);
  }

  async #drain(current: Current, isOn: boolean, time: number): Promise<void> {
    const { agent } = this;
    const fault = isOn ? await findUnhealthyNode(agent) : 'the window was turned off';
    if (fault !== undefined)
      // The node may try again in this window when the fault is over.
      await this.#end(current, `is cancelled, because ${fault}`, ({ round }) => ({
        round: round && { ...round, tried: round.tried.filter((each) => each !== agent.address) },
      }));
    else if (time - current.since > TURN.drainMs)
      await this.#end(current, `waits for the next window, because ${this.#waitsFor ?? 'the drain took too long'}`);
    else await this.#rebootIfDrained(current, time);
  }

  async #rebootIfDrained(current: Current, time: number): Promise<void> {
    const { agent } = this;
    const node = [agent, agent.address, false] as const;
    const turn = { address: agent.address, purpose: 'reboot', drains: true, isWeekly: true } as const;
    const { waitsFor, purposes } = await takeTurn(agent, turn, withRedisWork(...node, findDatabaseWork(...node)));
    const update = purposes.includes('updates') ? 'updates are being installed' : undefined;
    this.#tell(waitsFor ?? update ?? findUnrest(agent) ?? (await findHeldAddress(agent)) ?? (await findCommandDelay()));
    if (this.#waitsFor !== undefined) return;
    await replaceFile(BEFORE_BOOT, '');
    const next = { ...current, stage: 'rebooting', since: time } as const;
    const stored = await advance(current, (record) => (record.window === undefined ? {} : { current: next }));
    if (stored.current?.address === agent.address && stored.current.stage === 'rebooting')
      await mustRun(['systemctl', 'reboot']);
  }

  async #return(current: Current): Promise<void> {
    const { agent } = this;
    // The agent may have stopped between the write and the command, or the command may have failed.
    if (existsSync(BEFORE_BOOT) && current.stage === 'rebooting') {
      if (((await findUnhealthyNode(agent)) ?? findUnrest(agent)) === undefined) await mustRun(['systemctl', 'reboot']);
      return;
    }
    const own = agent.view.known.members.find(({ address }) => address === agent.address);
    if (own !== undefined && (await findFault(agent, own)) === undefined) await this.#end(current, 'is over');
  }

  /** The other nodes keep the turn of a node that is away, so that it stays drained and raises no alarm until it is late. */
  async #supervise(current: Current, time: number): Promise<void> {
    const { view } = this.agent;
    const { address, stage, since } = current;
    const isMember = view.known.members.some((member) => member.address === address);
    // A node that has died during its drain can't end it.
    if (!isMember || (stage === 'draining' && time - since > TURN.drainMs + MINUTE))
      await this.#end(current, 'is cancelled, because the node is gone');
    else if (stage === 'rebooting' && time - since > RETURN_MS)
      await this.#end(current, 'has stopped the round, because the node did not return', ({ round }) => ({
        current: { ...current, stage: 'late' },
        round: round && { ...round, isStopped: true },
      }));
    else if (stage === 'rebooting') await renewTurn(address);
  }
}

export function startRebootRounds(agent: Agent): void {
  const rounds = new RebootRounds(agent);
  repeat('reboot due', 30 * SECOND, async () => (agent.rebootDueSince = await readRebootDueSince()));
  repeat('weekly reboots', 2 * SECOND, () => rounds.run());
}
