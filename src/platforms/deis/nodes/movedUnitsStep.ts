import { ClusterError } from '../../../core/model/errors';
import { joinNames } from '../../../core/model/format';
import { nodeNamed } from '../../../core/ssh/nodes';
import {
  isUnavailable,
  notLaunched,
  notRunning,
  readPlatform,
  routersWithoutNode,
  type PlatformState,
} from '../units/platformState';
import { DeadStarts } from '../units/deadStarts';
import { waitFor } from '../../../core/steps/poll';
import { unverified, type Run, type Step } from '../../../core/ports/step';

/** The database may need this long to restore its backup. */
const TIMEOUT_MS = 5 * 60_000;

/**
 * Part of Remove Node, before the DNS records follow the routers: the node's router gets its new place only after the surplus one is
 * gone. The machine is deleted by now, so a unit that does not start must not keep the change from ending. The tree reports it.
 */
export const movedUnitsStep = (name: string): Step => ({
  id: `${name}.movedUnits`,
  title: `Wait for the units of ${name} on other nodes`,

  observe: async (run) => findMoving(run, name, await readPlatform(run)).length === 0,

  async apply(run) {
    const deadStarts = new DeadStarts(run);
    let moving: readonly string[] = [];
    const haveMoved = async (): Promise<boolean> => {
      const platform = await readPlatform(run);
      const dead = (await deadStarts.find(platform)).filter(({ isFinal }) => isFinal).map(({ unit }) => unit);
      moving = findMoving(run, name, platform).filter((unit) => !dead.includes(unit));
      if (moving.length > 0) run.report(`waiting for ${joinNames(moving)}`);
      return moving.length === 0;
    };
    const message = (): string =>
      `These units are still not running 5 minutes after ${name} was removed: ${joinNames(moving)}.`;
    try {
      await waitFor(run, haveMoved, { timeoutMs: TIMEOUT_MS, message });
    } catch (error) {
      if (!ClusterError.is(error, 'timedOut')) throw error;
      run.log.warn(`${run.clusterId}: ${error.message}`);
    }
  },

  verify: unverified, // A unit that does not start must not keep the change from ending.
});

/** Launched units that run on none of the remaining nodes, although there is one for them. */
function findMoving(run: Run, name: string, platform: PlatformState): string[] {
  // fleet lists a deleted node and its units for up to 30 s.
  const machines = platform.machines.filter(({ primaryIp }) => primaryIp !== nodeNamed(run, name).privateAddress);
  const rows = platform.rows.filter(({ machineId }) => machines.some(({ id }) => id === machineId));
  const state = { ...platform, machines, rows };
  const staying = new Set([...notLaunched(state), ...routersWithoutNode(state)].map((unit) => unit.name));
  return notRunning(state, []) // Without machines, global units don't count.
    .map(({ unit }) => unit)
    .filter((unit) => !staying.has(unit) && !isUnavailable(run, unit));
}
