import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { it } from 'node:test';
import { duringMaintenance } from '../../../src/core/alerts/maintenance';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { PlatformRun } from '../../../src/core/ports/platform';

it('Planned work renews its announcement despite failures, and ends it after a cancel', async () => {
  const events = new EventEmitter();
  const cancel = new AbortController();
  const announced: unknown[] = [];
  const announceMaintenance = ({ signal }: PlatformRun, nodes: string[], minutes: number) => {
    if (!signal.aborted) announced.push([nodes, minutes]);
    events.emit('announced');
    return Promise.reject(new Error('The cluster does not answer.'));
  };
  const run = {
    signal: cancel.signal,
    log: { warn: () => undefined },
    platform: { alerts: { announceMaintenance } },
    provider: { clock: { sleep: (_: number, signal: AbortSignal) => once(events, 'minute', { signal }) } },
  } as unknown as PlatformRun;

  const work = duringMaintenance({ snapshotOf: () => ({ alerts: {} }) as ClusterSnapshot }, run, ['a'], async () => {
    events.emit('minute');
    await once(events, 'announced');
    cancel.abort();
    cancel.signal.throwIfAborted();
  });

  await assert.rejects(work, { name: 'AbortError' });
  assert.deepEqual(announced, [
    [['a'], 5],
    [['a'], 5],
    [[], 0],
  ]);
});
