import assert from 'node:assert/strict';
import { mkdtemp } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach } from 'node:test';
import type { ClusterSnapshot, NodeSnapshot } from '../../../../src/core/model/cluster/snapshot';
import { createObserver } from '../../../../src/core/watch/observer';
import type { Observer, TrackedCluster } from '../../../../src/core/watch/tracked';
import { removeFolder } from '../../../integration/removeFolder';
import { FakeWorld, silentLog } from './fakeWorld';

/** Ends a test whose condition never comes true. */
const MAX_WAIT_MS = 60_000;

/** An observer of five fake nodes, created for each test. */
export class Bench {
  world = new FakeWorld();
  cacheFolder = '';
  observer = this.open();

  /** Call it inside `describe`. Outside, its hooks would run for each test of every file in the process. */
  renewForEachTest(): void {
    beforeEach(async () => {
      this.cacheFolder = await mkdtemp(path.join(os.tmpdir(), 'deis-watch-'));
      this.world = new FakeWorld();
      this.observer = this.open();
    });
    afterEach(async () => {
      this.observer.dispose();
      await removeFolder(this.cacheFolder);
    });
  }

  /** Starts the observer as a new window does. */
  open(): Observer {
    return createObserver({
      providers: () => Promise.resolve(this.world.provider()),
      log: silentLog,
      cacheFolder: this.cacheFolder,
      time: this.world.time,
    });
  }

  async watch(change: Partial<TrackedCluster> = {}): Promise<void> {
    this.observer.track(this.world.cluster(change));
    this.observer.watch();
    await this.world.time.settle();
  }

  /** Waits for the next regular check. */
  nextLook(): Promise<void> {
    return this.world.time.advance(15_000);
  }

  /** Files are written in real time. */
  async until(holds: () => boolean | Promise<boolean>): Promise<void> {
    for (const end = performance.now() + MAX_WAIT_MS; !(await holds());) {
      assert.ok(performance.now() < end, 'it never came true');
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  get cluster(): ClusterSnapshot {
    const [snapshot] = this.observer.snapshots();
    assert.ok(snapshot);
    return snapshot;
  }

  node(name: string): NodeSnapshot {
    const found = this.cluster.nodes.find((entry) => entry.name === name);
    assert.ok(found, `no node ${name}`);
    return found;
  }

  row(name: string): ClusterSnapshot['units'][number] {
    const found = this.cluster.units.find((entry) => entry.name === name);
    assert.ok(found, `no row of ${name}`);
    return found;
  }
}
