/** The loops that make a node follow the record of Redis. Without a record, they do nothing. */
import { existsSync } from 'node:fs';
import { findRedisShortage } from '../../core/model/data/redis';
import { REDIS_SETTINGS } from '../../protocol/redis';
import type { Agent } from '../apps/agent';
import { updateRedis, type RedisCopy, type RedisReport, type Store } from '../cluster/redisRecord';
import { messageOf } from '../errors';
import { MINUTE, repeat, SECOND, sleep, type Changes } from '../system/timing';
import { decide } from './decide';
import { installRedis, isInstalled } from './install';
import { OwnCopy } from './ownCopy';
import { OwnParts } from './ownParts';
import { SentinelCopy, type Departure } from './sentinelCopy';
import { planElection } from './sentinelPlan';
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

/** A read may come from a leader that has been replaced. Swarm accepts a write only to the latest version, also one that changes nothing. */
async function isLatest({ view }: Agent, { generation }: Store): Promise<boolean> {
  const isNamed = ({ stores }: { stores: Store[] }): boolean => stores.some((each) => each.generation === generation);
  return view.hasQuorum && isNamed(await updateRedis((record) => (isNamed(record) ? { ...record } : record)));
}

function openCopy(agent: Agent, applyFirewall: () => Promise<void>): (store: Store) => Promise<RedisCopy> {
  const parts = new OwnParts(agent.address, applyFirewall);
  const copy = new OwnCopy(agent.address, parts, (store) => isLatest(agent, store));
  const withSentinel = new SentinelCopy(agent.address, parts);
  return (store) => (store.term === undefined ? withSentinel.run(store, readDeparture(agent, store)) : copy.run(store));
}

/** What an election waits for. The other nodes are told at once when it changes. */
const newsOf = ({ vote, served }: RedisCopy = {}): string => [vote?.generation, vote?.runId, served?.term].join();

function followRecord(agent: Agent, report: RedisReport, applyFirewall: () => Promise<void>): () => Promise<void> {
  const copies = new Map<string, (store: Store) => Promise<RedisCopy>>();
  const running = new Set<string>();
  const run = async (store: Store): Promise<void> => {
    const keepCopy = copies.get(store.id) ?? openCopy(agent, applyFirewall);
    copies.set(store.id, keepCopy);
    running.add(store.id);
    const seen = await keepCopy(store).catch((error: unknown) => ({ problem: messageOf(error) }));
    const isNews = newsOf(seen) !== newsOf(report.copies[store.id]);
    report.copies = { ...report.copies, [store.id]: seen };
    if (isNews) agent.news.announce();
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

/** `hints` announces a change of the records or of a node's report. */
export function keepRedis(agent: Agent, hints: Changes, applyFirewall: () => Promise<void>): void {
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
  repeat('Redis', SECOND, followRecord(agent, report, applyFirewall), hints);
  repeat('Redis elections', SECOND, decide(agent), hints);
}
