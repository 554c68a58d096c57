import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { ClusterSpec } from '../../src/core/model/cluster/cluster';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import { swarmPlatform } from '../../src/platforms/swarm/platform';
import { readArguments } from '../../src/ui/arguments';
import type { Services } from '../../src/ui/calls/services';
import type { PlanDocuments } from '../../src/ui/planDocument';
import { createCluster } from '../../src/ui/setup/createCluster';
import { findMissingHttps } from '../../src/ui/setup/newHttps';
import { review } from '../../src/ui/setup/review';
import { PRACTICE_SPEC } from '../samples';
import { partOf } from './partOf';
import { choosing } from './window';

const LETS_ENCRYPT = 'https://acme-v02.api.letsencrypt.org/directory';
const SPEC: ClusterSpec = { ...PRACTICE_SPEC, provider: 'digitalocean', platform: 'swarm', openPorts: true };

describe('HTTPS for a new cluster', () => {
  let plan: string;
  let created: ClusterSpec | undefined;
  const operator = partOf<Operator>({
    snapshots: () => [],
    clusters: partOf<Operator['clusters']>({
      checkSpec: () => [],
      choices: () => Promise.resolve({ machineNames: [] } as never),
      suggest: () => ({ chosen: {} }) as never,
      preview: (spec) =>
        Promise.resolve({
          obstacles: [],
          markdown: swarmPlatform.planning.describe(spec).afterwards.join(' '),
          hourly: 0,
          monthly: 0,
          isPlatformRuledOut: false,
          ...(spec.provider === 'digitalocean' && { ports: { list: 'ports', purpose: 'For apps.' } }),
        }),
      create(spec) {
        created = spec;
        return Promise.resolve({ id: 'deis-aaaaa' } as ClusterSnapshot);
      },
    }),
  });
  const documents = partOf<PlanDocuments>({
    async showWhile(_title, markdown, ask) {
      plan = markdown;
      return await ask();
    },
  });

  async function choose(label: string, changes: Partial<ClusterSpec> = {}) {
    const lists = choosing(label);
    const spec = await review(operator, documents, { ...SPEC, ...changes }).finally(lists.restore);
    assert.ok(typeof spec === 'object');
    return [spec.httpsDirectory, spec.openPorts];
  }

  it('is the first choice at DigitalOcean and on servers, and the plan names the terms', async () => {
    for (const provider of ['digitalocean', 'servers'] as const) {
      assert.deepEqual(await choose('Create Cluster', { provider }), [LETS_ENCRYPT, true]);
      assert.match(plan, /accepts the \[Subscriber Agreement of Let's Encrypt\]/);
      assert.deepEqual(await choose('without HTTPS', { provider }), [undefined, true]);
    }
  });

  it('is left out with closed ports, and on this computer', async () => {
    assert.deepEqual(await choose('Closed Ports'), [undefined, false]);
    assert.deepEqual(await choose('Create Cluster', { provider: 'local' }), [undefined, true]);
    assert.doesNotMatch(plan, /Let's Encrypt/);
  });

  it('needs acceptTerms from a program, which otherwise gets a warning', async () => {
    const services = { operator: { get: () => Promise.resolve(operator) } } as unknown as Services;
    const create = async (more: object) => {
      const args = readArguments({ confirmed: true, provider: 'digitalocean', platform: 'swarm', ...more });
      return ((await createCluster(services, { by: 'apiCaller', args })) as { warning?: string }).warning;
    };

    assert.match((await create({})) ?? '', /has no HTTPS.*acceptTerms/);
    assert.equal(created?.httpsDirectory, undefined);
    assert.equal(await create({ acceptTerms: true }), undefined);
    assert.equal(created?.httpsDirectory, vscode.workspace.getConfiguration('deis').get('https.directoryUrl'));
    assert.equal(await create({ openPorts: false }), undefined);
    for (const other of [{ openPorts: false }, { platform: 'deis' }, { provider: 'local' }])
      await assert.rejects(create({ acceptTerms: true, ...other }), /Leave "acceptTerms" out/);
  });

  it("gives a warning if the servers' port 443 has kept it off", async () => {
    const find = (production: object) => {
      const snapshots = () => [{ id: 'a', production } as ClusterSnapshot];
      const core = partOf<Operator>({ snapshots, refresh: () => Promise.resolve() });
      return findMissingHttps(core, { ...SPEC, provider: 'servers', httpsDirectory: LETS_ENCRYPT }, 'a');
    };

    assert.match((await find({})) ?? '', /port 443/);
    assert.equal(await find({ https: { isStaging: false } }), undefined);
  });
});
