import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import * as v from 'valibot';
import { tokenSecret } from '../../../src/core/model/cluster/secretKeys';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { Operator } from '../../../src/core/operator';
import type { SecuritySeen } from '../../../src/core/admin/securityWatch';
import { MAX_WAIT_MS, startPractice, TOKEN } from '../../../practice/test/integration/support';
import { Computer, context, output } from '../core/window';
import { IS_LONG } from '../../form';
import { SUITE_LIMIT } from '../../suiteLimit';

const ARCHIVES = path.resolve('test/fixtures/compat');
/** The cluster in each version's archive. All are releases, except 3ca45e4, the last commit before the practice cloud became a package. */
const STORED = {
  '1580104': 'deis-ueq5b',
  '3ca45e4': 'deis-c3va6',
  '3efdabab': 'deis-qdq45',
  '2216bb0e': 'deis-nd8gh',
  '10f31178': 'deis-db3p3',
  '8230fbec': 'deis-uh3ey',
  '6ce43d04': 'deis-fnh65',
  '04aefc69': 'deis-t7p58',
  e94932b0: 'deis-p48xq',
  '2c8aa64e': 'deis-ks8nb',
  '824047bc': 'deis-u9x28',
  '08efec19': 'deis-tqgdu',
  d54e193c5: 'deis-v2h42',
};
/** The archives of the later versions also hold an administrator, an app, its history and an access file. */
const WITHOUT_APPS = ['1580104', '3ca45e4'];
/** Their cache of the last known state has an earlier format, which is ignored. */
const WITH_OLD_CACHE = ['1580104', '3ca45e4', '3efdabab'];
const Security = v.object({
  admin: v.string(),
  isLoginValid: v.boolean(),
  userCount: v.number(),
  registration: v.string(),
  changedHostKeys: v.array(v.string()),
  seenAt: v.number(),
});
const Secrets = v.array(v.tuple([v.string(), v.string()]));
/** The content of expected.json, which the version wrote beside its storage folder. */
const Expected = v.object({
  app: v.object({ name: v.string(), config: v.record(v.string(), v.string()), domain: v.string() }),
  samples: v.array(v.looseObject({ at: v.number() })),
  access: v.object({ cluster: v.string(), passphrase: v.string() }),
});

it('Every archive of an earlier version is tested', () => {
  const tested = Object.keys(STORED).map((version) => `${version}.tar.gz`);
  assert.deepEqual(readdirSync(ARCHIVES).sort(), tested.sort());
});

/** Each archive holds the storage folder and the secrets of a user who created a practice cluster and powered off deis-5. */
for (const [version, clusterId] of Object.entries(STORED)) {
  describe(`What version ${version} stored`, SUITE_LIMIT, () => {
    const computer = new Computer();
    let operator: Operator;
    const read = (name: string): string => readFileSync(path.join(computer.folder, name), 'utf8');
    const expected = () => v.parse(Expected, JSON.parse(read('expected.json')));
    const cluster = (): ClusterSnapshot => {
      const [only] = operator.snapshots();
      assert.ok(only !== undefined);
      return only;
    };

    before(async () => {
      execFileSync('tar', ['-xzf', path.join(ARCHIVES, `${version}.tar.gz`), '-C', computer.folder]);
      const secrets = v.parse(Secrets, JSON.parse(read('secrets.json')));
      for (const [key, value] of secrets) await computer.secrets.store(key, value);
      operator = await computer.open();
    });
    after(() => computer.dispose());

    // This comes first, because a new sample removes those that are older than 30 days.
    if (!WITHOUT_APPS.includes(version)) {
      it(`The history of version ${version} is whole on the day on which it was stored`, async (test) => {
        const { samples } = expected();
        test.mock.method(Date, 'now', () => Math.max(...samples.map(({ at }) => at)), { times: 1 });

        assert.deepEqual((await operator.history.read(clusterId)).slice(0, samples.length), samples);
      });
    }

    if (!WITH_OLD_CACHE.includes(version)) {
      it(`The state that version ${version} last saw is shown before the first refresh`, async () => {
        // The cache is read in the background, but the nodes are not asked until something watches or refreshes.
        const hasUnits = (): boolean => cluster().units.length > 0;
        for (const end = performance.now() + MAX_WAIT_MS; !hasUnits() && performance.now() < end;) await sleep(20);

        assert.ok(hasUnits());
        assert.equal(cluster().nodes.at(-1)?.state, 'off');
      });
    }

    it(`A practice cluster of version ${version} opens as it was left: four nodes up, deis-5 powered off`, async () => {
      // The nodes' services take several refreshes to answer again.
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

    if (!WITHOUT_APPS.includes(version)) {
      it(`What version ${version} knew about security is shown, and its administrator can still log in`, async (test) => {
        const stored = v.parse(Security, JSON.parse(read(`security/${clusterId}.json`)));
        const shown = await new Promise<SecuritySeen>((resolve) => {
          const subscription = operator.onDidChange(() => {
            const seen = operator.admin.seen(clusterId);
            if (seen !== undefined) resolve(seen);
          });
          const watch = operator.admin.watch();
          test.after(() => [subscription, watch].forEach((each) => each.dispose()));
        });
        assert.deepEqual(shown, { ...stored, isOutdated: true });

        const login = await operator.admin.readAccount(clusterId);
        assert.equal(login.username, stored.admin);
        await operator.admin.logIn(clusterId, login, context());
      });

      it(`The app of version ${version} has its values and its domain`, async () => {
        const { app } = expected();
        const { signal } = context();
        const { added, changed } = await operator.apps.compareConfig(clusterId, app.name, app.config, signal);
        assert.deepEqual([added, changed], [[], []]);
        assert.ok((await operator.apps.readDetails(clusterId, app.name, signal)).domains.includes(app.domain));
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

    // Stopping and starting the platform takes most of the time, so the short form does it only with the oldest archive.
    const restartsPlatform = IS_LONG || version === '1580104';
    it(`A cluster of version ${version} can be powered on, ${restartsPlatform ? 'restarted, ' : ''}resumed and destroyed`, async () => {
      await operator.nodes.power(clusterId, 'deis-5', 'power_on', context());
      if (restartsPlatform) {
        await operator.installation.run(clusterId, 'stop', context());
        await operator.installation.run(clusterId, 'start', context());
      }
      const { state, units } = await operator.clusters.resume(clusterId, context());
      assert.equal(state, 'healthy');
      assert.equal(units.filter(({ name, sub }) => name.startsWith('deis-') && sub === 'running').length, 41);

      await operator.clusters.destroy(clusterId, context());

      assert.deepEqual([operator.snapshots(), await operator.account.listBilled('practice')], [[], []]);
    });
  });
}
