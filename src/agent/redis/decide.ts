/** Writes the plans that are due to the record of Redis. */
import type { Agent } from '../apps/agent';
import { newId } from '../cluster/recordStore';
import { updateRedis, type Store } from '../cluster/redisRecord';
import { Durations, log, SECOND } from '../system/timing';
import { planFirstTerm, planStore, type Plan } from './plan';
import { planWithSentinels } from './sentinelPlan';
import { readNodes } from './status';

/** Swarm's leader may have no working agent, so the other agents decide too. They give it this head start. */
const HEAD_START_MS = 2 * SECOND;

/** A plan holds only for the state of the record that it was made for. */
const stateOf = ({ id, generation, elected, members }: Store): string =>
  [id, generation, elected?.runId, members].join();

function describe({ app }: Store, { change: { term, elected, members }, reason }: Plan): string | undefined {
  if (term !== undefined) return `The Redis of ${app} starts election ${term}, because ${reason}.`;
  if (elected !== undefined) return `The Redis of ${app} gets primary ${elected.address}, because ${reason}.`;
  return members && `The Redis of ${app} gets new members, because ${reason}.`;
}

function readPlans(agent: Agent, store: Store): Plan[] {
  const seen = { nodes: readNodes(agent), recoveredAt: agent.view.known.state.cluster?.recoveredAt ?? 0 };
  if (store.term !== undefined) return planStore(store, seen);
  const withSentinels = planWithSentinels(store, seen.nodes).map((plan) =>
    'elected' in plan.change ? { ...plan, change: { ...plan.change, generation: newId() } } : plan,
  );
  return [...planFirstTerm(store, seen), ...withSentinels];
}

/** Every node keeps the times, so that a new leader need not start them again. */
export function decide(agent: Agent): () => Promise<void> {
  const { view } = agent;
  const lasting = new Durations();
  return async () => {
    const plans = (view.known.state.redis?.stores ?? []).flatMap((store) =>
      readPlans(agent, store).map((plan) => ({ ...plan, store, key: [stateOf(store), plan.reason].join() })),
    );
    const keys = plans.map(({ key }) => key);
    lasting.longerThan(0, keys);
    const due = plans.filter(({ key, afterMs, store }) => {
      const othersMs = store.term === undefined ? Infinity : HEAD_START_MS;
      return lasting.longerThan(afterMs + (view.isLeader ? 0 : othersMs), keys).includes(key);
    });
    if (due.length === 0 || !view.hasQuorum) return;

    let done: typeof due = [];
    await updateRedis((record) => {
      done = record.stores.flatMap((current) => due.find(({ store }) => stateOf(store) === stateOf(current)) ?? []);
      const stores = record.stores.map((each) => ({
        ...each,
        ...done.find(({ store }) => store.id === each.id)?.change,
      }));
      return done.length === 0 ? record : { ...record, stores };
    });
    for (const text of done.flatMap((plan) => describe(plan.store, plan) ?? [])) log(text);
    await view.refresh();
  };
}
