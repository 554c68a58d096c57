import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { after, before, beforeEach, describe, it } from 'node:test';
import { askInternet, mirrored } from '../../../../src/adapters/outside/ask';
import { createOutsideApi, type OutsideDeps } from '../../../../src/adapters/outside/outsideApi';
import type { OutsideApi } from '../../../../src/core/ports/provider';
import { json } from '../labServer';
import { startRegistries, type RegistryStandIn } from './registryStandIn';

const ROUTER = 'deis/router:v1.13.4';
const ARCHIVE = 'https://github.com/coreos/fleet/releases/download/v1.0.0/fleet.tar.gz';

describe('Checking the downloads of the nodes', () => {
  let registries: RegistryStandIn;
  before(async () => {
    registries = await startRegistries();
  });
  after(() => registries.close());
  beforeEach(() => {
    registries.images.clear();
    registries.hosts.clear();
    registries.seen.length = 0;
  });

  const outside = (change: Partial<OutsideDeps> = {}): OutsideApi => {
    const mirror = registries.origin;
    return createOutsideApi({
      ask: askInternet(() => mirror),
      urlForNodes: (url) => mirrored(mirror, url),
      ...change,
    });
  };

  it('an image at Docker Hub is found with any type of manifest', async () => {
    registries.images.set(`docker.io/${ROUTER}`, 2).set('docker.io/heroku/cedar:14', 1);
    registries.images.set('docker.io/library/alpine:3.2', 2);

    for (const image of [ROUTER, 'heroku/cedar:14', 'alpine:3.2']) {
      assert.deepEqual(await outside().findImage(image), { state: 'available' }, image);
    }
    const pulls = registries.seen.filter(
      ({ url, method }) => url.pathname.includes('/manifests/') && method !== 'HEAD',
    );
    assert.deepEqual(pulls, [], 'anything but HEAD would count against the pull limit');
  });

  it('a Deis image that is only at quay.io is found there', async () => {
    registries.images.set(`quay.io/${ROUTER}`, 1);

    assert.deepEqual(await outside().findImage(ROUTER), { state: 'available', where: `quay.io/${ROUTER}` });
  });

  it('an image is missing if neither registry has its repository or tag', async () => {
    assert.deepEqual(await outside().findImage(ROUTER), { state: 'missing' });

    registries.images.set('docker.io/deis/router:v1.13.3', 2).set('quay.io/deis/router:v1.8.0', 1);
    assert.deepEqual(await outside().findImage(ROUTER), { state: 'missing' });
  });

  it('other images are not searched at quay.io, because the builder pulls them from Docker Hub', async () => {
    registries.images.set('quay.io/heroku/cedar:14', 1);

    assert.deepEqual(await outside().findImage('heroku/cedar:14'), { state: 'missing' });
  });

  it('an image in the OCI format is told by its Content-Type, at Docker Hub and at a registry that names its tokens', async () => {
    const oci = { 'content-type': 'application/vnd.oci.image.index.v1+json' };
    registries.hosts.set('registry-1.docker.io', (_, response) => response.writeHead(200, oci).end());
    registries.hosts.set('ghcr.io', ({ headers }, response) => {
      const challenge = { 'www-authenticate': 'Bearer realm="https://tokens.example/token",service="ghcr.io"' };
      const isAllowed = headers.authorization === 'Bearer for-repository:ann/web:pull';
      response.writeHead(isAllowed ? 200 : 401, isAllowed ? oci : challenge).end();
    });

    for (const image of ['node:22-alpine', 'docker.io/library/ruby:3.3.6-slim', 'node@sha256:ab', 'ghcr.io/ann/web']) {
      assert.deepEqual(await outside().findImage(image), { state: 'missing', isOci: true }, image);
    }
  });

  it('a registry at an address or a port is not asked from this computer', async () => {
    assert.equal((await outside().findImage('10.132.0.4:5000/web:2')).state, 'unknown');
    assert.deepEqual(registries.seen, []);
  });

  it('another error of the registry leaves the result unknown, with the reason', async () => {
    registries.hosts.set('registry-1.docker.io', (_, response) => json(response, 429, { message: 'toomanyrequests' }));
    assert.deepEqual(await outside().findImage(ROUTER), {
      state: 'unknown',
      reason: 'too many requests from this network, status 429',
    });

    registries.hosts.set('auth.docker.io', (_, response) => json(response, 503, {}, { 'retry-after': '3600' }));
    assert.deepEqual(await outside().findImage(ROUTER), { state: 'unknown', reason: 'status 503' });

    registries.hosts.clear();
    registries.hosts.set('quay.io', (_, response) => json(response, 502, {}));
    assert.deepEqual(await outside().findImage(ROUTER), { state: 'unknown', reason: 'status 502' });
  });

  it('a login page instead of a registry leaves the result unknown', async () => {
    const page = (text: string): void => {
      registries.hosts.set('auth.docker.io', (_, response) => response.end(text));
    };
    page('<html>Please log in</html>');
    assert.deepEqual(await outside().findImage(ROUTER), {
      state: 'unknown',
      reason: 'no token in the reply of the registry',
    });

    page('x'.repeat(100_000));
    const finding = await outside().findImage(ROUTER);
    assert.match(finding.state === 'unknown' ? finding.reason : '', /longer than 65536 bytes/);
  });

  it('no answer within the time limit leaves the result unknown', async () => {
    registries.hosts.set('auth.docker.io', () => undefined).set('github.com', () => undefined);

    const reason = 'no answer within 0.05 seconds';
    assert.deepEqual(await outside({ checkMs: 50 }).findImage(ROUTER), { state: 'unknown', reason });
    assert.deepEqual(await outside({ checkMs: 50 }).findFile(ARCHIVE), { state: 'unknown', reason });
  });

  it('a missing server leaves the result unknown', async () => {
    const gone = await startRegistries();
    await gone.close();

    const api = outside({ ask: askInternet(() => gone.origin) });
    assert.deepEqual(await api.findFile(ARCHIVE), { state: 'unknown', reason: 'no connection, ECONNREFUSED' });
  });

  it('an aborted check rejects with the reason', async () => {
    registries.hosts.set('github.com', () => undefined);
    const controller = new AbortController();
    const look = outside().findFile(ARCHIVE, controller.signal);
    const reason = new DOMException('enough', 'AbortError');
    controller.abort(reason);

    await assert.rejects(look, reason);
  });

  it('an archive is found behind a redirect, also if the server rejects HEAD', async () => {
    registries.hosts.set('github.com', (_, response) =>
      response.writeHead(302, { location: `${registries.origin}/store/fleet` }).end(),
    );
    registries.hosts.set('store', ({ method }, response) => response.writeHead(method === 'HEAD' ? 403 : 206).end());
    assert.deepEqual(await outside().findFile(ARCHIVE), { state: 'available' });

    registries.hosts.set('github.com', (_, response) => response.writeHead(404).end());
    assert.deepEqual(await outside().findFile(ARCHIVE), { state: 'missing' });
  });

  it('a download returns its SHA-256', async () => {
    const bytes = Buffer.alloc(300_000, 'fleet');
    registries.hosts.set('github.com', (_, response) => response.end(bytes));

    assert.equal(await outside().sha256(ARCHIVE), createHash('sha256').update(bytes).digest('hex'));
  });

  it('a download that fails, stalls or never ends rejects with the command to run', async () => {
    const fails = async (words: RegExp, change: Partial<OutsideDeps> = {}): Promise<void> => {
      await assert.rejects(outside(change).sha256(ARCHIVE), {
        code: 'downloadFailed',
        remedy: 'resumeSetup',
        message: words,
      });
    };
    registries.hosts.set('github.com', (_, response) => response.writeHead(404).end('Not Found'));
    await fails(/status 404/);

    registries.hosts.set('github.com', (_, response) => void response.write('some'));
    await fails(/no data for 0\.05 seconds/, { download: { idleMs: 50 } });

    registries.hosts.set('github.com', (_, response) => response.end(Buffer.alloc(3_000_000)));
    await fails(/larger than 1 MB/, { download: { maxBytes: 1024 * 1024 } });
  });
});
