import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterError } from '../../../../src/core/model/errors';
import { previewPlan } from '../../../../src/core/preflight/preview';
import type { ClusterSpec } from '../../../../src/core/model/cluster/cluster';
import type { CloudApi } from '../../../../src/core/ports/cloud';
import { askable, context, SPEC } from './accountSample';
import { createDeisPlatform } from '../../../../src/platforms/deis/platform';

const platform = createDeisPlatform();

describe('Plan document', () => {
  const render = async (spec: Partial<ClusterSpec> = {}, change: Partial<CloudApi> = {}): Promise<string> => {
    const { provider } = askable(change);
    const known = { platform, steps: ['Create the tag', 'Wait for etcd'] };
    return (await previewPlan(provider, { ...SPEC, ...spec }, known, context())).markdown;
  };

  it('The plan contains the price and explains when droplets are billed', async () => {
    const { provider } = askable();
    const preview = await previewPlan(provider, SPEC, { platform }, context());
    assert.equal(preview.monthly, 30);
    assert.equal(preview.hourly.toFixed(4), '0.0446');
    assert.match(preview.markdown, /\*\*\$0\.045 an hour \(\$30 a month\)\*\* for 5 droplets at \$6 a month each/);
    assert.match(preview.markdown, /ends when it is \*\*destroyed\*\*\. Powered-off droplets are still billed/);
  });

  it('The plan explains the fault tolerance', async () => {
    const text = await render();
    assert.match(text, /For demonstration\. Fault tolerant does not mean highly available/);
    assert.match(text, /3 of the 5 etcd members, so the cluster keeps working when any 2 nodes fail/);
    assert.match(
      await render({ instances: 3 }),
      /2 of the 3 etcd members, so the cluster keeps working when any one node fails\./,
    );
  });

  it('The plan lists the API calls and says who administers the platform', async () => {
    const text = await render();
    assert.match(text, /POST \/v2\/droplets: create 5 droplets/);
    assert.match(text, /GET \/new\?size=5/);
    assert.match(text, /You are the administrator of the platform/);
    assert.doesNotMatch(
      await render({ bootstrap: 'static', openPorts: false }),
      /\/new\?size|are open to the Internet/,
    );
  });

  it('The plan begins with the problems, then the warnings', async () => {
    const text = await render({ instances: 4, routerMeshSize: 4 }, { countMachines: () => Promise.resolve(9) });
    assert.ok(text.indexOf('## Problems') < text.indexOf('## Warnings'));
    assert.ok(text.indexOf('## Warnings') < text.indexOf('## Resources'));
    assert.doesNotMatch(await render(), /## Problems|## Warnings/);
  });

  it('The plan has a row for each check, with the source or why it is unknown', async () => {
    const { provider } = askable(
      {},
      {
        outside: {
          findImage: (image) =>
            Promise.resolve(
              image.startsWith('deis/router')
                ? { state: 'available', where: `quay.io/${image}` }
                : { state: 'unknown', reason: 'status 503' },
            ),
        },
      },
    );
    const { markdown } = await previewPlan(provider, SPEC, { platform }, context());

    assert.match(markdown, /\| Region \| `nyc3` \| available \|/);
    assert.match(markdown, /`deis\/router:v1\.13\.4` \| available: used from quay\.io\/deis\/router:v1\.13\.4 \|/);
    assert.match(markdown, /`deis\/logger:v1\.13\.4` \| \*\*unknown\*\*: status 503 \|/);
    assert.match(markdown, /`droplet:create`\) can't be checked beforehand/);
  });

  it('The plan names the base image and the release of the unit files', async () => {
    assert.match(await render(), /`coreos-stable`, set up as CoreOS/);
    assert.match(await render({ image: 'debian-13-x64' }), /`debian-13-x64`, set up as Debian 13/);
    assert.match(await render({ release: '1.13.1' }), /`1\.13\.1`.*The unit files are always those of 1\.13\.4/);
  });

  it('The plan says that simulated droplets are free', async () => {
    const text = await render({ provider: 'practice' });
    assert.match(text, /\*\*Free\.\*\*/);
    assert.doesNotMatch(text, /still billed|droplet:create/);
  });

  it('Names and messages are not rendered as markdown', async () => {
    const text = await render({ prefix: 'a`|\n# b', domain: '[x](http://evil)' });
    assert.doesNotMatch(text, /^# b/m);
    assert.doesNotMatch(text, /[^`\\]\[x\]\(http/);
  });

  it('The plan is rendered when the price is unknown', async () => {
    const text = await render(
      {},
      { listSizes: () => Promise.reject(new ClusterError('no', { code: 'cloudUnavailable' })) },
    );
    assert.match(text, /price is unknown/);
  });
});
