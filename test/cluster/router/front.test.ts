import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:http';
import { it } from 'node:test';
import { clusterTag } from '../../../src/core/model/cluster/cluster';
import { isFrontCurrent, renewFront } from '../../../src/providers/local/front';
import { label, nameOf, withLabel } from '../../../src/providers/local/labels';
import { containers, docker, image } from '../rig/nodes';
import { soon } from './lab';

it('The front that an earlier version made for a local cluster is renewed', async (t) => {
  const tag = clusterTag('front');
  t.after(() => containers.destroy(tag));
  await image.build();
  await docker(['create', label('cluster', tag), label('front', 1), '--env=CONFIG=old', image.name, 'true']);
  assert.equal(await isFrontCurrent(docker, tag), false);
  await renewFront(docker, tag);
  assert.equal(await isFrontCurrent(docker, tag), true);
  const [front = '', ...others] = await docker(['ps', '--all', '--quiet', withLabel('cluster', tag)]);
  assert.deepEqual(others, []);
  const [address] = await docker(['port', front, '8080']);
  // It has no node to pass the request to.
  await soon(async () => {
    const [reply] = await once(get(`http://${address}`, { headers: { large: 'x'.repeat(32_000) } }), 'response');
    assert.equal(reply.resume().statusCode, 503);
  });
  const readAuthority = () => docker(['exec', `${nameOf(tag)}-front`, 'cat', '/var/tmp/authority.crt']);
  const authority = await readAuthority();
  await renewFront(docker, tag);
  assert.deepEqual(await readAuthority(), authority);
});
