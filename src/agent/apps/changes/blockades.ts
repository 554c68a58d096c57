/** The processes of a failed change may hold the database connections that those of the current release need to return. */
import { diagnose } from '../../../core/deploy/diagnosis/diagnose';
import { CAUSE_LINES } from '../../../core/deploy/diagnosis/lastLines';
import { lacksConnection } from '../../../core/deploy/diagnosis/serviceRules';
import type { Incident } from '../../../protocol';
import type { AppRecord } from '../../cluster/appRecord';
import { readReported } from '../../cluster/peers';
import { hasDatabaseRefused, rolesOf } from './refusedConnections';
import { Durations } from '../../system/timing';
import type { Agent } from '../agent';
import type { ServiceTarget } from '../containers/serviceSpec';
import type { Service, Task } from '../containers/services';
import { readLastLines } from '../logs/logs';
import { hasTakenAll, isAnyStopping, RECOUNT_MS } from './shortage';

interface ProcessType {
  readonly app: AppRecord;
  readonly target: ServiceTarget;
  readonly service: Service | undefined;
  /** The tasks that should run. */
  readonly own: readonly Task[];
}

/** The last crash since the service was written, if stopping one rejected process may help. */
function findCrash(agent: Agent, { app, target, service, own }: ProcessType): Incident | undefined {
  const running = own.filter(({ state }) => state === 'running');
  if (app.database?.url === undefined || service?.generation !== target.generation) return undefined;
  // Swarm restarts a rejected process that has crashed as one of the current release, also if its slot has got one meanwhile.
  const hasSurplus = new Set(own.map(({ slot }) => slot)).size < own.length;
  const hasRejected = running.some(({ generation }) => generation !== target.generation);
  if ((!hasRejected && !hasSurplus) || isAnyStopping(agent, app.name)) return undefined;
  // One process at a time may be missing, unless the others have taken what it has freed.
  if (running.length < target.count && !hasTakenAll(agent, app.name)) return undefined;
  return readReported(agent.peers)
    .incidents.filter((each) => each.app === app.name && each.type === target.type && each.kind === 'crashed')
    .filter(({ at }) => at > service.writtenAt)
    .sort((a, b) => b.at - a.at)[0];
}

export class Blockades {
  #lasting = new Durations();

  constructor(private readonly agent: Agent) {}

  /** Call it with each list of tasks. Gives the name of a service of which one rejected process must stop now. */
  async find(types: readonly ProcessType[]): Promise<string | undefined> {
    const { agent } = this;
    const crashes = new Map(types.map((each) => [each.target.name, findCrash(agent, each)]));
    const suspects = [...crashes].flatMap(([name, crash]) => (crash === undefined ? [] : name));
    const due = this.#lasting.longerThan(RECOUNT_MS, suspects);
    if (due.length > 0) this.#lasting = new Durations();
    for (const name of due) {
      const { app, service } = types.find(({ target }) => target.name === name) ?? {};
      if (app === undefined || service === undefined) continue;
      const output = await readLastLines(agent, { app: app.name, id: crashes.get(name)?.id }, CAUSE_LINES);
      const lines = output.map(({ text }) => text);
      if (lacksConnection(lines)) return name;
      const ms = Math.max(0, Date.now() - service.writtenAt);
      if (diagnose(lines) === undefined && (await hasDatabaseRefused(agent, rolesOf(app), ms))) return name;
    }
    return undefined;
  }
}
