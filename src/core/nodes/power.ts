import pLimit, { type LimitFunction } from 'p-limit';
import { withRedisForecast, forecastPowerOff, refuseToBreakQuorum } from './powerForecast';
import { moveAway } from '../reservedIp/moveReservedIp';
import { readMemberStatus, type MemberStatus } from '../provision/memberStatus';
import { nodeNamed } from '../ssh/nodes';
import { powerPlan } from '../provision/powerSteps';
import type { OperationRunner } from '../operations/operationRunner';
import type { MachineAction } from '../model/machines/cloud';
import type { OperationContext, PowerDecision, PowerOffForecast, PowerVerb } from '../model/cluster/requests';
import type { Run } from '../ports/step';
import { invalidInput } from '../model/errors';
import { quorumSize } from '../model/quorum';
import { canPowerOn } from '../model/machines/providers';
import type { Platform } from '../ports/platform';

const LEAVING: readonly string[] = ['power_off', 'shutdown', 'reboot', 'power_cycle'];
const JUST_NOW_MS = 60_000;

interface PowerState {
  /** Nodes that are being powered off. They may still answer. */
  readonly nodes: Set<string>;
  /** One check at a time: otherwise three power-offs at once would each count the other nodes as up. */
  readonly decide: LimitFunction;
}

/** Powers nodes on and off and reboots them. Refuses to break the quorum unless the caller allows it. */
export class Power {
  readonly #states = new Map<string, PowerState>();

  constructor(private readonly runner: Pick<OperationRunner, 'open' | 'runBeside'>) {}

  async forecast(clusterId: string, nodeName: string, signal?: AbortSignal): Promise<PowerOffForecast> {
    const run = await this.runner.open(clusterId, signal ?? new AbortController().signal);
    nodeNamed(run, nodeName);
    return (await readForecast(run, run.platform, nodeName, [...this.#stateOf(clusterId).nodes])).forecast;
  }

  async change(
    clusterId: string,
    nodeName: string,
    verb: PowerVerb,
    context: OperationContext,
    decision: PowerDecision = { breakQuorum: false },
  ): Promise<void> {
    const { nodes, decide } = this.#stateOf(clusterId);
    const guard = async (run: Run, platform: Platform): Promise<void> => {
      await decide(async () => {
        if (!decision.breakQuorum) {
          const { status, forecast } = await readForecast(run, platform, nodeName, [...nodes]);
          if (forecast.breaksQuorum) throw refuseToBreakQuorum(status, nodeName, forecast);
        }
        nodes.add(nodeName);
      });
      await moveAway(run, nodeName, [...nodes]);
    };
    try {
      const before = (run: Run): Promise<void> => refuseWithoutPower(run, nodeName, verb);
      const plan = (platform: Platform) => powerPlan(nodeName, verb, (run) => guard(run, platform), platform.setup);
      await this.runner.runBeside(clusterId, plan, context, { before });
    } finally {
      nodes.delete(nodeName);
    }
  }

  #stateOf(clusterId: string): PowerState {
    const known = this.#states.get(clusterId) ?? { nodes: new Set(), decide: pLimit(1) };
    this.#states.set(clusterId, known);
    return known;
  }
}

/** A node that can't be powered on is not powered off either. */
function refuseWithoutPower({ journal }: Run, nodeName: string, verb: PowerVerb): Promise<void> {
  if (verb === 'reboot' || canPowerOn(journal.data.spec)) return Promise.resolve();
  const advice =
    verb === 'power_on'
      ? 'Start it in the control panel of its hosting provider.'
      : 'For that reason, the extension does not power it off. Run Fault Drill to test what happens when it fails.';
  return Promise.reject(
    invalidInput(`${nodeName} is a server of your own, and can't be powered on from here. ${advice}`),
  );
}

/** Does not wait for an election if too few members would remain, whichever of them wins it. */
const readMembers = (run: Run, leaving: readonly string[]): Promise<MemberStatus> =>
  readMemberStatus(
    run,
    ({ answering, members }) => answering.filter((name) => !leaving.includes(name)).length < quorumSize(members),
  );

async function readForecast(
  run: Run,
  { databases, redis }: Platform,
  nodeName: string,
  poweringOff: readonly string[],
) {
  const status = await readMembers(run, [nodeName, ...poweringOff]);
  const [data, ofRedis] =
    status.inQuorum.length === 0 ? [] : await Promise.all([databases?.read(run), redis?.read(run)]);
  const leaving = [...poweringOff, ...(await findLeaving(run))];
  const forecast = forecastPowerOff(status, nodeName, leaving, data?.database);
  return { status, forecast: withRedisForecast(forecast, [nodeName, ...leaving], ofRedis?.redis) };
}

/** Nodes that another window is powering off or has just powered off: they may have answered before. */
async function findLeaving(run: Run): Promise<string[]> {
  const now = run.provider.clock.now();
  const isLeaving = ({ type, status, completedAt = 0 }: MachineAction): boolean =>
    status === 'in-progress' ? LEAVING.includes(type) : type === 'power_off' && now - completedAt < JUST_NOW_MS;
  const actions = ((await run.provider.cloud.listActions?.(run.signal)) ?? []).sort((a, b) => b.id - a.id);
  return run.journal.data.nodes
    .filter(({ instanceId }) => {
      const latest = actions.find((action) => action.instanceId !== undefined && action.instanceId === instanceId);
      return latest !== undefined && isLeaving(latest);
    })
    .map(({ name }) => name);
}
