/** A node's kept logs in a temporary folder, and the whole way of a search from there to the extension. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import type { TestContext } from 'node:test';
import { searchAllLogs } from '../../../../src/agent/apps/logs/trafficQueries';
import { transport } from '../../../../src/agent/system/http';
import { answerSearch } from '../../../../src/agent/traffic/searchFiles';
import { TrafficStore } from '../../../../src/agent/traffic/trafficStore';
import type { FoundLine, LogFilter } from '../../../../src/core/model/apps/traffic';
import { logTime } from '../../../../src/core/parse/appLog';
import { mergeFound } from '../../../../src/platforms/swarm/traffic/searchLogs';
import { VERSION, type AgentEvent } from '../../../../src/protocol';
import { UNREAD_STREAM } from './fakeCluster';

export const MIDNIGHT = Date.UTC(2026, 2, 14);
export const lineAt = (at: number, text: string, process = 'web.1') => ({
  time: logTime(at),
  process,
  version: 2,
  text,
});
export const recordOf = (name: string, createdAt = MIDNIGHT) => ({
  name,
  createdAt,
  releases: [{ id: `of${createdAt}`, version: 2 }],
  scale: { web: 1 },
});

export function openStore(t: TestContext, ...names: string[]) {
  const root = mkdtempSync(path.join(tmpdir(), 'traffic-'));
  t.after(() => rmSync(root, { recursive: true }));
  const state = { cluster: {}, apps: names.map((name) => recordOf(name)), unreadable: [] as string[] };
  const view = { hasQuorum: true, known: { state, members: [{ id: 'a', address: 'a', agentVersion: VERSION }] } };
  const store = new TrafficStore(view as never, root);
  const open = (app: string) => store.find(app) ?? assert.fail();

  /** `reply` stands in for the node's own answer. */
  async function find(app: string, given: Partial<LogFilter> = {}, reply?: string) {
    const filter = { since: 0, until: 4e12, text: '', lines: 1_000, ...given };
    const texts = reply === undefined ? answerSearch(open(app), filter, UNREAD_STREAM.signal) : [reply];
    const answer = Object.assign(Readable.from(texts, { objectMode: false }), { statusCode: 200 });
    // The test may have mocked it already, and Node would put that mock back after the test.
    const { send } = transport;
    transport.send = async () => answer as never;
    const sent: FoundLine[] = [];
    const stream = { ...UNREAD_STREAM, send: (event: AgentEvent) => event.event === 'log' && sent.push(event) };
    const agent = { view, peers: { living: ['a'], lastReport: () => undefined } };
    const result = await searchAllLogs(agent as never, stream, { app, ...filter }).finally(
      () => (transport.send = send),
    );
    assert.deepEqual(result.missingNodes, []);
    return mergeFound(sent, result, filter);
  }
  const search = async (...given: Parameters<typeof find>) => (await find(...given)).lines.map(({ text }) => text);
  return { root, store, view, state, open, find, search };
}
