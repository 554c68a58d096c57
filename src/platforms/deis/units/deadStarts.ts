import { ClusterError } from '../../../core/model/errors';
import type { UnitInstance } from '../../../core/model/cluster/snapshot';
import { runCommand } from '../../../core/ssh/command';
import { describeLog, lastJournalLines } from '../../../core/ssh/journalctl';
import { isNodeFailure, withNode } from '../../../core/ssh/nodes';
import { parseProperties, systemctl } from '../../../core/ssh/systemctl';
import { Stopwatch } from '../../../core/steps/stopwatch';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';
import { nodeOfMachine, type PlatformState } from './platformState';

/** Each check needs a login shell on a node that is busy. */
const CHECK_MS = 5_000;
const PROPERTIES = ['SubState', 'MainPID', 'Result', 'Type', 'RemainAfterExit'];

export interface DeadStart {
  readonly unit: string;
  /** Names the unit, its node and its last log lines. */
  readonly problem: string;
  /** It has died again after its restart. */
  readonly isFinal: boolean;
}

/**
 * Finds units whose main process has died during ExecStartPost. systemd lets that command wait until the start times out, 30 minutes for
 * deis-builder, and fleet shows `activating/start-post` all the time. Such a unit is restarted once.
 */
export class DeadStarts {
  readonly #deaths = new Map<string, DeadStart>();
  #sinceCheck: Stopwatch | undefined;

  constructor(private readonly run: Run) {}

  /** Checks the units of these rows. Resolves with all that have died so far. */
  async find(state: Pick<PlatformState, 'rows' | 'machines'>): Promise<DeadStart[]> {
    const starting = state.rows.flatMap((row) => {
      const node = nodeOfMachine(this.run, state, row.machineId);
      return node === undefined ? [] : [{ ...row, node }];
    });
    return await this.findOnNodes(starting);
  }

  async findOnNodes(rows: readonly (Pick<UnitInstance, 'name' | 'sub'> & { node: string })[]): Promise<DeadStart[]> {
    const starting = rows.filter(({ sub }) => sub === 'start-post');
    if (starting.length > 0 && (this.#sinceCheck?.elapsedMs ?? CHECK_MS) >= CHECK_MS) {
      await Promise.all(starting.map(({ name, node }) => this.#check(name, node)));
      this.#sinceCheck = new Stopwatch(this.run.provider.clock);
    }
    return [...this.#deaths.values()];
  }

  async #check(unit: string, name: string): Promise<void> {
    const { signal, log, clusterId } = this.run;
    const key = `${unit} ${name}`;
    if (this.#deaths.get(key)?.isFinal === true) return;
    try {
      await withNode(this.run, name, async (node) => {
        if (!(await hasDied(node, unit, signal))) return;
        const problem = `${unit} can't start on ${name}.${describeLog(await lastJournalLines(node, unit))}`;
        const isFinal = this.#deaths.has(key);
        if (!isFinal) {
          log.warn(`${clusterId}: ${problem} Restarting it once.`);
          await runCommand(node, systemctl.restart(unit), { signal });
        }
        this.#deaths.set(key, { unit, problem, isFinal });
      });
    } catch (error) {
      signal.throwIfAborted();
      if (!isNodeFailure(error) && !ClusterError.is(error, 'commandFailed')) throw error;
      log.debug(`${name}: the state of ${unit} could not be read: ${String(error)}`);
    }
  }
}

async function hasDied(node: NodeConnection, unit: string, signal: AbortSignal): Promise<boolean> {
  const shown = await runCommand(node, systemctl.show([unit], PROPERTIES), { signal });
  const { SubState, MainPID, Result, Type, RemainAfterExit } = parseProperties(shown);
  // The main process of a oneshot unit ends before ExecStartPost.
  const mustRun = Type === 'simple' && RemainAfterExit === 'no';
  return SubState === 'start-post' && MainPID === '0' && (mustRun || Result !== 'success');
}

/** @throws ClusterError unitFailed if a unit has died again after its restart */
export function refuseDead(deaths: readonly DeadStart[], advice: string, remedy: 'tryAgain' | 'refresh'): void {
  const dead = deaths.find(({ isFinal }) => isFinal);
  if (dead !== undefined) throw new ClusterError(`${dead.problem} ${advice}`, { code: 'unitFailed', remedy });
}
