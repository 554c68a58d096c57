import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { ClusterSpec } from '../../../src/core/model/cluster/cluster';
import type { Operator } from '../../../src/core/operator';
import { context } from '../core/window';
import { runPractice } from '../../../practice/test/integration/support';
import { fails, NOTHING, SMALL, World } from './world';
import { SUITE_LIMIT } from '../../suiteLimit';

describe('an impossible setup is refused before anything is made', SUITE_LIMIT, () => {
  const world = new World();
  let operator: Operator;
  let own: string;
  before(async () => {
    operator = await world.open();
    own = await world.ownAccount();
  });
  after(() => world.dispose());

  const create = (change: Partial<ClusterSpec> = {}): Promise<unknown> =>
    operator.clusters.create({ ...SMALL, ...change }, context());

  async function leavesNothing(): Promise<void> {
    await world.account(own);
    assert.deepEqual(await world.holdings(), NOTHING);
    assert.deepEqual(operator.snapshots(), []);
  }

  it('a setup without a token is refused before anything is created', async () => {
    const { remedy } = await fails(create({ provider: 'digitalocean' }), 'tokenMissing', /No DigitalOcean token/);

    assert.equal(remedy, 'setToken');
    assert.equal((await fails(operator.clusters.choices('digitalocean'), 'tokenMissing', /token/)).remedy, 'setToken');
  });

  it('a setup with an unknown token is refused before anything is created', async () => {
    await world.revoke();
    const { remedy } = await fails(create(), 'tokenRejected', /token/);

    assert.equal(remedy, 'setToken');
    await leavesNothing();
  });

  it('a setup beyond the droplet limit is refused before anything is created', async () => {
    await world.account(own, { dropletLimit: 2 });
    await fails(create(), 'preflightFailed', /0 of 2 in use, 3 more needed.*higher limit/);

    await world.account(own, { dropletLimit: 25 });
    await leavesNothing();
  });

  it('a setup with names that are taken is refused before anything is created', async () => {
    const droplet = { name: 'small-2', region: 'nyc3', size: '512mb', image: 'coreos-stable' };
    await world.call('POST', '/v2/droplets', droplet);
    await fails(create(), 'preflightFailed', /names are already in use: small-2\. The prefix "small2" is free/);

    assert.deepEqual((await world.holdings()).droplets, ['small-2']);
    await world.deleteDroplet('small-2');
    await leavesNothing();
  });

  it('a setup in a region without the size, or without droplets, is refused before anything is created', async () => {
    await fails(
      create({ regionSlug: 'nyc2' }),
      'preflightFailed',
      /Size 512mb is not available in nyc2.*Choose one of: .*nyc3/,
    );
    await fails(
      create({ regionSlug: 'ams1' }),
      'preflightFailed',
      /ams1.*does not accept new droplets.*Choose one of: .*nyc3/,
    );
    await leavesNothing();
  });

  it('a setup is refused before anything is created while the discovery service is down', async () => {
    await world.fault({ kind: 'api-refuses', status: 503, method: 'HEAD' });
    await fails(create(), 'preflightFailed', /discovery service.*503.*static/);

    await world.heal();
    await leavesNothing();
  });

  it('a setup with a domain that Deis would refuse is refused before anything is created', async () => {
    await fails(create({ domain: '203.0.113.7' }), 'preflightFailed', /IP address.*203-0-113-7\.sslip\.io/);
    await fails(create({ domain: 'My_Cluster.com' }), 'preflightFailed', /underscore.*dash instead/);
    await leavesNothing();
  });

  it('a setup with several problems names all of them', async () => {
    const wrong = { regionSlug: 'nyc2', domain: '-x', instances: 12 };
    await fails(create(wrong), 'preflightFailed', /(?=.*nyc2)(?=.*"-x")(?=.*3 to 9)/);
    await leavesNothing();
  });

  it('a setup on a practice cloud whose port is taken is refused before anything is created', async () => {
    const taken = new URL(String(await portOf(world))).port;
    const { code, stderr } = await runPractice([
      '--port',
      taken,
      '--token',
      't',
      '--state',
      `${world.computer.folder}/x`,
    ]);

    assert.notEqual(code, 0);
    assert.match(stderr, new RegExp(`${taken}.*(in use|taken).*--port`, 's'));
  });
});

async function portOf(world: World): Promise<unknown> {
  const info = await world.call('GET', '/practice/info');
  return typeof info === 'object' && info !== null && 'discovery' in info ? info.discovery : undefined;
}

describe('a setup with a token that may only read', SUITE_LIMIT, () => {
  const world = new World();
  after(() => world.dispose());

  it('a setup with a read-only token stops at its first change, before anything is billed', async () => {
    const operator = await world.open();
    const own = await world.ownAccount();
    await world.account(own, { scopes: ['read'] });
    const { remedy } = await fails(operator.clusters.create(SMALL, context()), 'tokenForbidden', /token/);

    assert.equal(remedy, 'setToken');
    await world.account(own);
    assert.deepEqual(await world.holdings(), NOTHING);
  });
});

describe('a setup of today', SUITE_LIMIT, () => {
  const world = new World();
  after(() => world.dispose());

  it("today's catalogue refuses the image and the size of 2016 and names those that work", async () => {
    const operator = await world.open({ practiceCatalogue: 'today' });
    const create = operator.clusters.create(SMALL, context());

    await fails(
      create,
      'preflightFailed',
      /(?=.*Image "coreos-stable" does not exist\. Use debian-13-x64)(?=.*cheapest size that works is s-1vcpu-1gb)/,
    );
    assert.deepEqual(await world.holdings(), NOTHING);
  });
});
