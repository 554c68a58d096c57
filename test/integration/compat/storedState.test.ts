import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import * as v from 'valibot';
import { tokenSecret } from '../../../src/core/model/secretKeys';
import type { ClusterSnapshot } from '../../../src/core/model/snapshot';
import type { Operator } from '../../../src/core/operator';
import { MAX_WAIT_MS, startPractice, TOKEN } from '../../../practice/test/integration/support';
import { Computer, context, output } from '../core/window';
import { SUITE_LIMIT } from '../../suiteLimit';

/** By version, the cluster in its storage folder. 3ca45e4 is the last one before the practice cloud was a package; the others are released. */
const STORED = { '1580104': 'deis-ueq5b', '3ca45e4': 'deis-c3va6', '2216bb0e': 'deis-nd8gh' };
const Secrets = v.array(v.tuple([v.string(), v.string()]));
/** In expected.json: what else the user of 2216bb0e had. */
const Expected = v.object({
  app: v.object({ name: v.string(), config: v.record(v.string(), v.string()), domain: v.string() }),
  samples: v.array(v.unknown()),
  access: v.object({ cluster: v.string(), passphrase: v.string() }),
});

/** The storage folder and the secrets of a user who created a practice cluster and powered off deis-5. */
for (const [version, clusterId] of Object.entries(STORED)) {
  describe(`What version ${version} stored`, SUITE_LIMIT, () => {
    const computer = new Computer();
    let operator: Operator;
    const read = (name: string): string => readFileSync(path.join(computer.folder, name), 'utf8');
    const cluster = (): ClusterSnapshot => {
      const [only] = operator.snapshots();
      assert.ok(only !== undefined);
      return only;
    };

    before(async () => {
      execFileSync('tar', ['-xzf', path.resolve(`test/fixtures/compat/${version}.tar.gz`), '-C', computer.folder]);
      const secrets = v.parse(Secrets, JSON.parse(read('secrets.json')));
      for (const [key, value] of secrets) await computer.secrets.store(key, value);
      operator = await computer.open();
    });
    after(() => computer.dispose());

    it(`A practice cluster of version ${version} opens as it was left: four nodes up, deis-5 powered off`, async () => {
      // The nodes' services need some looks until all of them answer again.
      const isReady = (): boolean =>
        cluster().state === 'degraded' &&
        cluster().nodes.every((node) => node.state === (node.name === 'deis-5' ? 'off' : 'ready'));
      for (const end = performance.now() + MAX_WAIT_MS; !isReady() && performance.now() < end;)
        await operator.refresh();

      const { id, state, nodes, steps } = cluster();
      assert.deepEqual([id, state], [clusterId, 'degraded']);
      assert.deepEqual(
        nodes.map((node) => node.state),
        ['ready', 'ready', 'ready', 'ready', 'off'],
      );
      assert.ok(steps.every((step) => step.state === 'done'));
    });

    it(`A node of version ${version} accepts a login by the stored key and host key, and its deisctl works`, async () => {
      const node = await operator.nodes.connect(clusterId, 'deis-2');
      const { stdout, exitCode } = await node.exec(['/opt/bin/deisctl', 'list']);
      node.dispose();

      assert.equal(exitCode, 0);
      assert.match(stdout, /deis-store-monitor\.service/);
    });

    if (version === '2216bb0e') {
      const expected = () => v.parse(Expected, JSON.parse(read('expected.json')));

      it(`The app of version ${version} has its values, its domain and its history`, async () => {
        const { app, samples } = expected();
        const { signal } = context();
        const { added, changed } = await operator.apps.compareConfig(clusterId, app.name, app.config, signal);
        assert.deepEqual([added, changed], [[], []]);
        assert.ok((await operator.apps.readDetails(clusterId, app.name, signal)).domains.includes(app.domain));
        assert.deepEqual((await operator.history.read(clusterId)).slice(0, samples.length), samples);
      });

      it(`An access file of version ${version} opens its cluster on another computer`, async (test) => {
        const { access } = expected();
        const account = await startPractice('--state', path.join(computer.folder, 'account'), '--speed', 'max');
        const other = new Computer();
        test.after(() => other.dispose().finally(() => account.kill()));
        await other.secrets.store(tokenSecret('digitalocean'), TOKEN);
        const window = await other.open({ apiUrl: account.api });

        const { id } = await window.access.import(read('access.json'), access.passphrase);

        assert.equal(id, access.cluster);
        assert.match(await output(window, id, 'far-1', ['hostname']), /^far-1/);
      });
    }

    it(`Every command works on a cluster of version ${version}: power on, stop, start, resume, destroy`, async () => {
      await operator.nodes.power(clusterId, 'deis-5', 'power_on', context());
      await operator.installation.run(clusterId, 'stop', context());
      await operator.installation.run(clusterId, 'start', context());
      const { state, units } = await operator.clusters.resume(clusterId, context());
      assert.equal(state, 'healthy');
      assert.equal(units.filter(({ name, sub }) => name.startsWith('deis-') && sub === 'running').length, 41);

      await operator.clusters.destroy(clusterId, context());

      assert.deepEqual([operator.snapshots(), await operator.account.listBilled('practice')], [[], []]);
    });
  });
}
