import assert from 'node:assert/strict';
import { context } from '../../rig/window';
import { deploy, folderOf, visit } from '../apps';
import { containersOf, withOneProcess, type AppsCluster } from '../cluster';

const checkedSite = (file: string) =>
  folderOf({
    Dockerfile: `FROM busybox\nRUN echo -n page > /www/${file}\nEXPOSE 80
HEALTHCHECK --interval=5s CMD ["wget", "-qO", "/dev/null", "http://127.0.0.1/"]\nCMD ["httpd", "-f", "-h", "/www"]\n`,
  });

export async function testUnreachable(cluster: AppsCluster): Promise<void> {
  const { id, apps } = cluster;
  const listening = (page: string, options: string, check = '') =>
    folderOf({
      Dockerfile: `FROM node:20-slim\nCOPY server.js /\nEXPOSE 8080\n${check}\nCMD ["node", "/server.js"]\n`,
      'server.js': `require('http').createServer((_, reply) => reply.end('${page}')).listen({ port: 8080, ${options} });`,
    });
  await apps.create(id, 'deaf', context);
  await apps.setConfig(id, 'deaf', { START_SECONDS: '20' }, context);
  const { address } = await deploy(cluster, 'deaf', withOneProcess(listening('good', "host: '::'")));
  const IPV6_ONLY = "host: '::', ipv6Only: true";
  const SAYS_IPV6 = /\[::\]:8080 for IPv6 only.*Make it listen on 0\.0\.0\.0:8080\. v2 remains/;
  for (const [source, message] of [
    [listening('bad', IPV6_ONLY), SAYS_IPV6],
    [listening('bad', IPV6_ONLY, 'HEALTHCHECK CMD ["true"]'), SAYS_IPV6],
    [listening('bad', "host: '127.0.0.1'"), /listens only on 127\.0\.0\.1:8080, which the routers can't reach/],
  ] as const) {
    await assert.rejects(deploy(cluster, 'deaf', source), message);
    assert.equal(await visit(address), '200 good');
  }
}

export async function testLateCrash(cluster: AppsCluster): Promise<void> {
  const served = (code: string) =>
    folderOf({
      Dockerfile:
        'FROM python:3.13-slim\nCOPY site_app.py .\nEXPOSE 8000\nCMD ["gunicorn", "--bind=0.0.0.0:8000", "site_app:app"]\n',
      'site_app.py': `${code}\ndef app(_, start):\n    start("200 OK", [])\n    return [b"good"]\n`,
    });
  const { address } = await deploy(cluster, 'forking', withOneProcess(served('')));
  const before = await containersOf(cluster, 'forking');
  assert.equal(before.length, 1);

  await assert.rejects(
    deploy(cluster, 'forking', served('import time; time.sleep(4); import missing')),
    /exited with code 3\. v1 remains the current release/,
  );

  assert.equal(await visit(address), '200 good');
  assert.deepEqual(await containersOf(cluster, 'forking'), before);
}

export async function testImageCheck(cluster: AppsCluster): Promise<void> {
  const { id, apps } = cluster;
  await apps.create(id, 'checked', context);
  await apps.setConfig(id, 'checked', { START_SECONDS: '20' }, context);
  const { address } = await deploy(cluster, 'checked', withOneProcess(checkedSite('index.html')));
  await assert.rejects(
    deploy(cluster, 'checked', checkedSite('other.html')),
    /did not pass its health check.*404 Not Found/,
  );
  assert.equal(await visit(address), '200 page');
  await assert.rejects(apps.setSettings(id, 'checked', { healthCheck: '/missing' }, context), /GET \/missing .* 404/);
  assert.equal((await apps.readDetails(id, 'checked', context.signal)).settings?.healthCheck, 'image');
  await apps.setSettings(id, 'checked', { healthCheck: 'off' }, context);
  await deploy(cluster, 'checked', checkedSite('other.html'));
  assert.equal(await visit(`${address}/other.html`), '200 page');
}
