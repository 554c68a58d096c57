/** The loops that make a node follow the record of Redis. Without a record, they do nothing. */
import { existsSync } from 'node:fs';
import { findRedisShortage } from '../../core/model/data/redis';
import { REDIS_SETTINGS } from '../../protocol/redis';
import type { Agent } from '../apps/agent';
import { newId } from '../cluster/recordStore';
import { updateStore, type RedisReport, type Store } from '../cluster/redisRecord';
import { messageOf } from '../errors';
import { Durations, log, MINUTE, repeat, SECOND, sleep } from '../system/timing';
import { installRedis, isInstalled } from './install';
import { OwnCopy, type Departure } from './ownCopy';
import { planElection, planStore } from './plan';
import { describeRedis, readNodes } from './status';
import { deleteData, listPrepared, removeUnits } from './units';

function readDeparture(agent: Agent, store: Store): Departure | undefined {
  const { turn } = agent.view.known.state;
  if (turn?.address !== agent.address || !turn.drains) return undefined;
  const own = describeRedis(agent).filter(({ app }) => app === store.app);
  const others = readNodes(agent).filter(({ isLeaving }) => !isLeaving);
  return {
    isSpare: findRedisShortage(own, agent.address, turn.purposes.includes('leave')) === undefined,
    canOthersElect: planElection(store, others) !== undefined,
  };
}

function followRecord(agent: Agent, report: RedisReport, applyFirewall: () => Promise<void>): () => Promise<void> {
  const copies = new Map<string, OwnCopy>();
  const running = new Set<string>();
  const run = async (store: Store): Promise<void> => {
    const copy = copies.get(store.id) ?? new OwnCopy(agent.address, applyFirewall);
    copies.set(store.id, copy);
    running.add(store.id);
    const seen = await copy
      .run(store, readDeparture(agent, store))
      .catch((error: unknown) => ({ problem: messageOf(error) }));
    report.copies = { ...report.copies, [store.id]: seen };
    running.delete(store.id);
  };
  return async () => {
    const { stores = [], destroyed = [] } = agent.view.known.state.redis ?? {};
    const own = stores.filter(({ members }) => members.includes(agent.address));
    // First, because a new Redis may have the ports of a destroyed one.
    for (const id of await listPrepared()) {
      if (own.some((store) => store.id === id) || running.has(id)) continue;
      await removeUnits(id);
      copies.delete(id);
      report.copies = Object.fromEntries(Object.entries(report.copies).filter(([each]) => each !== id));
    }
    for (const id of destroyed) if (!running.has(id)) await deleteData(id);
    // A Redis that hangs does not hold up the others.
    if (report.isInstalled) for (const store of own) if (!running.has(store.id)) void run(store);
  };
}

/** Every node keeps the times, so that a new leader need not start them again. */
function lead(agent: Agent): () => Promise<void> {
  const lasting = new Durations();
  return async () => {
    const nodes = readNodes(agent);
    const plans = (agent.view.known.state.redis?.stores ?? []).flatMap((store) =>
      planStore(store, nodes).map((plan) => {
        const key = [store.generation, ...store.members, plan.reason].join();
        return { ...plan, store, key };
      }),
    );
    const keys = plans.map(({ key }) => key);
    lasting.longerThan(0, keys);
    const due = plans.find(({ key, afterMs }) => lasting.longerThan(afterMs, keys).includes(key));
    if (due === undefined || !agent.view.isLeader) return;
    const { store, change, reason } = due;
    const what = 'elected' in change ? `primary ${change.elected?.address ?? ''}` : 'new members';
    log(`The Redis of ${store.app} gets ${what}, because ${reason}.`);
    await updateStore(store.id, (current) =>
      current.generation === store.generation && current.members.join() === store.members.join()
        ? { ...current, ...change, ...('elected' in change && { generation: newId() }) }
        : current,
    );
    await agent.view.refresh();
  };
}

export function keepRedis(agent: Agent, applyFirewall: () => Promise<void>): void {
  const report: RedisReport = { isInstalled: false, copies: {} };
  // A node that joins later installs the package by itself.
  repeat('Redis package', SECOND, async () => {
    if ((agent.view.known.state.redis?.stores ?? []).length === 0) return;
    agent.redis = report;
    if (report.isInstalled && isInstalled() && existsSync(REDIS_SETTINGS)) return;
    report.problem = await installRedis().then(() => undefined, messageOf);
    report.isInstalled = report.problem === undefined;
    await sleep(report.isInstalled ? 5 * SECOND : MINUTE);
  });
  repeat('Redis', SECOND, followRecord(agent, report, applyFirewall));
  repeat('Redis leader', SECOND, lead(agent));
}
