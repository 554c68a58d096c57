import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { QuorumRecord } from '../../../../src/core/quorum/quorumFiles';
import { Recorder } from '../../../../src/core/quorum/recorder';
import { SPEC } from '../../../samples';
import { FakeTime } from '../watch/fakeTime';
import { clusterOf, OFF } from './cluster';

const NEVER = new AbortController().signal;
const ignore = (): undefined => undefined;

class Files {
  record: QuorumRecord | undefined;
  keepOnly = ignore;
  read = async () => this.record;
  write = async (_: string, record: QuorumRecord) => void (this.record = record);
}

/** An editor whose checks of the cluster never end. `see` shows it which nodes are off. */
async function openEditor(t: TestContext, files: Files) {
  let cluster = clusterOf();
  const run = {
    provider: { clock: new FakeTime() },
    platform: { consensus: 'etcd' },
    journal: { data: { spec: SPEC } },
    signal: NEVER,
    log: { debug: ignore },
  };
  const observer = { onDidChange: () => ({ dispose: ignore }), refresh: () => new Promise(ignore) };
  const parts = {
    deps: { observer, log: { debug: (text: string) => assert.fail(text) } },
    clusterStore: { folder: { ids: ignore } },
    runner: { open: async () => run },
    snapshotOf: () => cluster,
    changed: ignore,
  };
  const recorder = new Recorder(parts as never, files as never, cluster.id);
  t.after(() => recorder.dispose());
  await new Promise(setImmediate);
  const see = async (node: number, isOff: boolean): Promise<void> => {
    cluster = clusterOf(isOff ? { [node]: OFF } : {});
    await recorder.notePower(`deis-${node}`, isOff, NEVER);
  };
  return { recorder, see };
}

describe('The recorder of a timeline', () => {
  it('keeps the lines of another editor, and tells once what both have seen', async (t) => {
    const files = new Files();
    const first = await openEditor(t, files);
    const second = await openEditor(t, files);
    await first.see(3, true);
    await first.see(3, false);
    await first.see(4, true);
    await second.see(4, true);

    const texts = files.record?.lines.map(({ text }) => text);
    assert.deepEqual(texts, ['deis-4 off', 'deis-3 votes again', 'deis-3 on', 'deis-3 off']);
  });

  it('stops waiting for the power of a node at a cancel', async (t) => {
    const { recorder } = await openEditor(t, new Files());
    const cancel = new AbortController();
    setImmediate(() => cancel.abort());

    await recorder.notePower('deis-3', true, cancel.signal);
  });
});
