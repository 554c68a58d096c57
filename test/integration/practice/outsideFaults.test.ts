import assert from 'node:assert/strict';
import { after, afterEach, before, describe, it } from 'node:test';
import { mirrored } from '../../../src/adapters/outside/ask';
import { createOutsideApi } from '../../../src/adapters/outside/outsideApi';
import { DOCKER } from '../../../src/platforms/deis/model/sources';
import type { OutsideApi } from '../../../src/core/ports/provider';
import { publishedSum } from '../../../practice/src/network/internet/standIns';
import { removeFolder } from '../removeFolder';
import { startNodes, type Nodes } from '../../../practice/test/integration/nodes';
import { at, temporaryFolder, TOKEN, type Practice } from '../../../practice/test/integration/support';

const ROUTER = 'deis/router:v1.13.4';

describe('faults of what nodes load', () => {
  const folder = temporaryFolder();
  let practice: Practice;
  let nodes: Nodes;
  let outside: OutsideApi;
  before(async () => {
    ({ practice, nodes } = await startNodes(folder));
    await nodes.create(['alone'], {});
    outside = createOutsideApi({
      async ask(url, init) {
        const headers = new Headers(init.headers);
        headers.set('x-practice-token', TOKEN);
        return await fetch(mirrored(`${practice.api}/practice/internet`, url), { ...init, headers });
      },
      urlForNodes: (url) => url,
    });
  });
  after(async () => {
    await practice.kill();
    await removeFolder(folder);
  });
  afterEach(async () => {
    await practice.call('DELETE', '/practice/faults');
  });

  const add = async (fault: object): Promise<void> => {
    const { status, text } = await practice.call('POST', '/practice/faults', { body: fault });
    assert.equal(status, 201, text);
  };
  const node = async (command: string): Promise<string> => {
    const { code, stdout, stderr } = await nodes.run('alone', command);
    return `${stdout}${stderr}[${code}]`;
  };

  it('A missing image is missing in one registry or in all, for this computer and for nodes', async () => {
    await add({ kind: 'image-missing', image: ROUTER, registry: 'docker.io' });

    assert.deepEqual(await outside.findImage(ROUTER), { state: 'available', where: `quay.io/${ROUTER}` });
    assert.equal(await node(`docker pull ${ROUTER}`), `Error: image ${ROUTER} not found\n[1]`);
    assert.match(await node(`docker pull quay.io/${ROUTER}`), /Downloaded newer image for quay\.io[^]*\[0\]$/);

    await add({ kind: 'image-missing', image: 'deis/router' });
    assert.deepEqual(await outside.findImage(ROUTER), { state: 'missing' });
  });

  it('A registry whose pull limit is reached refuses pulls, and still tells that the image is there', async () => {
    await add({ kind: 'pull-limit' });

    assert.deepEqual(await outside.findImage(ROUTER), { state: 'available' });
    assert.match(
      await node(`docker pull ${ROUTER}`),
      /^Error response from daemon: toomanyrequests: You have reached your unauthenticated pull rate limit\..*\n\[1\]$/,
    );
    await practice.call('DELETE', '/practice/faults');
    assert.match(await node(`docker pull ${ROUTER}`), /\[0\]$/);
  });

  it('A changed download has another checksum than the published one, until it is repaired', async () => {
    const isPublished = async (): Promise<boolean> => publishedSum(await outside.sha256(DOCKER.url)) === DOCKER.sha256;
    await add({ kind: 'download-changes', url: DOCKER.url });

    assert.equal(await isPublished(), false);
    await practice.call('DELETE', '/practice/faults');
    assert.equal(await isPublished(), true);
  });

  it('A failure of something that nodes never load is refused', async () => {
    for (const fault of [
      { kind: 'image-missing', image: 'deis/nothing' },
      { kind: 'download-changes', url: 'https://example.com/' },
    ]) {
      const { status, json } = await practice.call('POST', '/practice/faults', { body: fault });
      assert.equal(status, 400);
      assert.match(String(at(json, 'message')), /no registry has had this image|nodes load nothing from there/);
    }
  });
});
