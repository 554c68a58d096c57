import assert from 'node:assert/strict';
import type { OutgoingHttpHeaders } from 'node:http';
import type { TestContext } from 'node:test';
import { deployWritten } from '../deploy/written';
import { eventually } from '../rig/eventually';
import { addName } from '../rig/pebble';
import { context } from '../rig/window';
import { domain, type Site } from './site';

export async function testFrameworks(t: TestContext, { cluster, node, ask }: Site): Promise<void> {
  /** Gives a way to ask the app over HTTPS. With a body, that sends a form. */
  async function publish(fixture: string, values?: Readonly<Record<string, string>>) {
    const host = `${fixture}.${domain}`;
    addName(host, node.address);
    await deployWritten(cluster, fixture, { fixture, ...(values && { values }) });
    t.after(() => cluster.operator.apps.destroy(cluster.id, fixture, context));
    return (path: string, headers: OutgoingHttpHeaders = {}, body?: string) => {
      const options = { protocol: 'https:', servername: host, path, headers: { host, ...headers } };
      // Only the handshake fails, until the certificate is there.
      return eventually(() => ask(node, { ...options, method: body === undefined ? 'GET' : 'POST' }, body));
    };
  }

  await t.test('Django takes a form, and WhiteNoise serves its styles', async () => {
    const browse = await publish('django', { SECRET_KEY: 'for tests', ALLOWED_HOSTS: `.${domain}` });
    const { answer: page, cookie } = await browse('/');
    const [, styles = '', token] = /^200 [^]*href="(.+?)"[^]*value="(\w+)"/.exec(page) ?? assert.fail(page);
    assert.equal((await browse(styles)).answer, '200 body { color: teal; }');
    const headers = {
      cookie,
      origin: `https://django.${domain}`,
      'content-type': 'application/x-www-form-urlencoded',
    };
    assert.equal((await browse('/', headers, `csrfmiddlewaretoken=${token}&item=tea`)).answer, '200 Ordered tea');
  });

  await t.test('FastAPI redirects to HTTPS', async () => {
    const browse = await publish('fastapi');
    assert.equal((await browse('/items')).answer, `307 https://fastapi.${domain}/items/`);
    assert.equal((await browse('/items/')).answer, '200 ["tea"]');
  });
}
