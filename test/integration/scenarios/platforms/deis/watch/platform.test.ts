import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { platformUnits, UNIT_NAMES } from '../../../../../../src/platforms/deis/model/platformUnits';
import { ROUTER_COUNT_KEY } from '../../../../../../src/platforms/deis/model/routerCount';
import type { DesiredState } from '../../../../../../src/platforms/deis/model/units';
import { PRACTICE_SPEC } from '../../../../../samples';
import { Bench } from '../../../../../unit/core/watch/bench';

const isKnownAsGlobal = (name: string): boolean => UNIT_NAMES.globalUnits?.includes(name) === true;

const bench = new Bench();

/** The units that `deisctl` has started: global ones on every machine, others on the first. */
function usePlatform(names: readonly string[], desiredState: DesiredState = 'launched'): void {
  const { world } = bench;
  const isUp = desiredState === 'launched';
  const options = (name: string): Record<string, string> => (isKnownAsGlobal(name) ? { Global: 'true' } : {});
  const swap = { units: world.units.slice(0, 1), rows: world.instances.slice(0, 5) };
  world.units = [...swap.units, ...names.map((name) => ({ ...world.unit(name, options(name)), desiredState }))];
  const rows = names.flatMap((name) =>
    (isKnownAsGlobal(name) ? [1, 2, 3, 4, 5] : [1]).map((on) =>
      isUp ? world.row(name, on) : world.row(name, on, 'dead', 'inactive'),
    ),
  );
  world.instances = [...swap.rows, ...rows];
}
const ALL = platformUnits(5).map(({ name }) => name);
const without = (...gone: string[]): string[] => ALL.filter((name) => !gone.includes(name));

describe('The platform of a cluster', () => {
  bench.renewForEachTest();

  it('a stopped platform is reported with the command to run, and a cluster without a platform is healthy', async () => {
    usePlatform(ALL, 'loaded');
    await bench.watch({ spec: PRACTICE_SPEC });
    assert.equal(bench.cluster.state, 'degraded');
    assert.match(bench.cluster.summary, /the platform is stopped: run Start Platform/);

    usePlatform([]);
    await bench.nextLook();
    assert.match(bench.cluster.summary, /the platform is not installed/);

    bench.observer.track(bench.world.cluster({ spec: { ...PRACTICE_SPEC, installPlatform: false } }));
    assert.equal(bench.cluster.state, 'healthy');
  });

  it('a destroyed unit is reported as missing, but not a router that was removed with deisctl scale', async () => {
    bench.world.keys.set(ROUTER_COUNT_KEY, '3');
    usePlatform(without('deis-router@4.service', 'deis-router@5.service'));
    await bench.watch({ spec: PRACTICE_SPEC });
    assert.deepEqual([bench.cluster.state, bench.cluster.platform?.state], ['healthy', 'complete']);

    usePlatform(without('deis-logger.service', 'deis-router@2.service'));
    await bench.nextLook();
    assert.deepEqual(bench.cluster.platform?.missing, ['deis-logger.service', 'deis-router@2.service']);
    assert.equal(bench.cluster.state, 'degraded');
    assert.match(bench.cluster.summary, /deis-logger\.service, deis-router@2\.service are missing from the platform/);
    assert.equal(bench.cluster.isRepairable, true);
  });

  for (const stored of [undefined, '5', '9999', '0', '-1', '4x', '']) {
    it(`the last router is missed if etcd has ${JSON.stringify(stored)} as the number of routers`, async () => {
      if (stored !== undefined) bench.world.keys.set(ROUTER_COUNT_KEY, stored);
      usePlatform(without('deis-router@5.service'));
      await bench.watch({ spec: PRACTICE_SPEC });

      const { state, platform, isRepairable } = bench.cluster;
      assert.deepEqual([state, platform?.missing, isRepairable], ['degraded', ['deis-router@5.service'], true]);
    });
  }

  it('a platform that was installed by hand needs as many routers as etcd says, not as the settings say', async () => {
    usePlatform(platformUnits(3).map(({ name }) => name));
    await bench.watch({ spec: { ...PRACTICE_SPEC, installPlatform: false } });
    assert.equal(bench.cluster.state, 'healthy');

    bench.world.keys.set(ROUTER_COUNT_KEY, '4');
    await bench.nextLook();
    assert.deepEqual(bench.cluster.platform?.missing, ['deis-router@4.service']);
  });

  it('a destroyed unit is missed in a platform that was installed with deisctl on a node', async () => {
    usePlatform(without('deis-database.service'));
    await bench.watch({ spec: { ...PRACTICE_SPEC, installPlatform: false } });

    assert.equal(bench.cluster.state, 'degraded');
    assert.deepEqual(bench.cluster.platform?.missing, ['deis-database.service']);

    usePlatform(ALL.filter((name) => !/store|database/.test(name)));
    await bench.nextLook();
    assert.deepEqual([bench.cluster.state, bench.cluster.platform.state], ['healthy', 'complete'], 'stateless');
  });

  it('the tree shows the domain that deisctl has set on a node, not the one that the setup chose', async () => {
    bench.world.domain = 'apps.example.com';
    await bench.watch({ domain: '203-0-113-1.sslip.io' });
    assert.equal(bench.cluster.domain, 'apps.example.com');

    bench.observer.track(bench.world.cluster({ domain: 'new.example.com' }));
    assert.equal(bench.cluster.domain, 'new.example.com', 'Configure Platform has changed it');
  });

  it('a unit that keeps crashing is reported even while it is running', async () => {
    usePlatform(ALL);
    const well = bench.world.instances;
    const crashed = well.map((row) =>
      row.name === 'deis-logger.service' ? { ...row, active: 'activating', sub: 'auto-restart' } : row,
    );
    bench.world.instances = crashed;
    await bench.watch({ spec: PRACTICE_SPEC });
    await bench.nextLook();

    const states = new Set<string>();
    bench.observer.onDidChange(() => states.add(bench.cluster.summary));
    for (let look = 0; look < 6; look += 1) {
      bench.world.instances = look % 2 === 0 ? well : crashed;
      await bench.nextLook();
      states.add(bench.cluster.summary);
    }

    assert.equal(states.size, 1, [...states].join('\n'));
    assert.match([...states].join(), /deis-logger\.service keeps crashing on deis-1/);
  });
});
