import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { BUILDER } from '../../../../../../src/platforms/deis/model/platformUnits';
import type { Operator } from '../../../../../../src/core/operator';
import { SPEC } from '../../../../../samples';
import { context, Harness } from '../../../../../unit/fakes/harness';

const GATEWAY = 'deis-store-gateway@1.service';

describe('A unit whose main process dies during ExecStartPost', () => {
  let harness: Harness;
  let operator: Operator;
  let id: string;
  beforeEach(async () => {
    ({ harness, operator, id } = await Harness.withCluster({ ...SPEC, installPlatform: false, openPorts: false }));
    await operator.installation.run(id, 'configure', context());
    await operator.installation.run(id, 'install', context());
  });
  afterEach(() => harness.dispose());

  async function withinAMinute(work: () => Promise<unknown>): Promise<void> {
    const { clock } = harness.world;
    const from = clock.now();
    await work();
    assert.ok(clock.now() - from < 60_000, `${clock.now() - from} ms`);
  }
  const start = (): Promise<unknown> => operator.installation.run(id, 'start', context());
  const cantStart = { code: 'unitFailed', message: /^deis-store-gateway@1\.service can't start on deis-\d\./ };

  it('Start Platform goes on without such a builder within a minute', async () => {
    harness.world.cluster.deaths.set(BUILDER, Infinity);
    await withinAMinute(start);
    assert.match((await harness.journal(id)).builderProblem ?? '', /^deis-builder\.service can't start on deis-\d\./);
  });

  it('Start Platform goes on within a minute without a builder that crashes after its start', async () => {
    harness.world.cluster.crashing.add(BUILDER);
    await withinAMinute(start);
    assert.match((await harness.journal(id)).builderProblem ?? '', /^deis-builder\.service can't start/);
  });

  it('Start Platform fails within a minute for any other unit', async () => {
    harness.world.cluster.deaths.set(GATEWAY, Infinity);
    await withinAMinute(() => assert.rejects(start(), cantStart));
  });

  it('A unit that dies only once is restarted', async () => {
    harness.world.cluster.deaths.set(GATEWAY, 1).set(BUILDER, 1);
    await start();
    assert.equal((await harness.journal(id)).builderProblem, undefined);
  });

  it('Start Unit and Repair Cluster fail within a minute', async () => {
    await start();
    harness.world.cluster.deaths.set(GATEWAY, Infinity);
    await withinAMinute(() => assert.rejects(operator.units.run(id, GATEWAY, 'start', context()), cantStart));
    await operator.units.run(id, GATEWAY, 'stop', context());
    await withinAMinute(() => assert.rejects(operator.repairs.restore(id, context()), cantStart));
  });
});
