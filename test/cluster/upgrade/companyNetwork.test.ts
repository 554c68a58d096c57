import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import { run } from '../../base/program';
import { buildRelease, needsRelease, RELEASE } from './builds';
import { deploy } from '../apps/apps';
import { COMPUTER, MIRROR, startCompanyProxy } from '../rig/companyProxy';
import { stage } from '../rig/stage';
import { context, openCluster, openOperator, storageOf, swarmSpec } from '../rig/window';

const ENGINE_FILE = `${COMPUTER}/etc/docker/daemon.json`;
const CLIENT_FILE = `${COMPUTER}/root/.docker/config.json`;

function folderFrom(image: string) {
  const folder = mkdtempSync(path.join(stage.folder, 'app-'));
  const steps = 'RUN echo "through $https_proxy" && echo hello > /www/index.html\nCMD exec httpd -f -h /www\n';
  writeFileSync(path.join(folder, 'Dockerfile'), `FROM ${image}\n${steps}`);
  return { kind: 'docker', folder } as const;
}

async function restartEngine(): Promise<void> {
  await run('engine', 'stop');
  await run('engine', 'start');
}

it(`A local cluster of release ${RELEASE} in a company's network`, needsRelease(RELEASE), async (story) => {
  const proxy = await startCompanyProxy();
  const settings = { caFile: '' };
  writeFileSync(ENGINE_FILE, JSON.stringify({ mtu: 1300, 'registry-mirrors': [`https://${MIRROR}`] }));
  mkdirSync(path.dirname(CLIENT_FILE), { recursive: true });
  writeFileSync(CLIENT_FILE, JSON.stringify({ proxies: { default: { httpProxy: proxy.url, httpsProxy: proxy.url } } }));
  let destroy = (): Promise<unknown> => Promise.resolve();
  story.after(async () => {
    proxy.stop();
    for (const file of [ENGINE_FILE, CLIENT_FILE]) rmSync(file);
    await destroy().finally(restartEngine);
  });
  await restartEngine();

  const old = await openOperator('company', undefined, await buildRelease());
  const { id } = await old.clusters.create(swarmSpec('firm', { instances: 3 }), context).finally(() => old.dispose());
  const operator = await openOperator('company', undefined, undefined, settings);
  destroy = () => operator.clusters.destroy(id, context).finally(() => operator.dispose());
  const cluster = openCluster(operator, id);
  const shell = (script: string) => cluster.onNode('firm-3', 'sudo', 'sh', '-ec', script);
  const readFacts = () =>
    shell(`ssh -o BatchMode=yes -o StrictHostKeyChecking=no core@127.0.0.1 2>&1 | grep -o '(publickey.*)'
      systemctl show --value --property=RebootWatchdogUSec; cat /sys/class/net/eth0/mtu /sys/class/net/docker0/mtu`);
  const MENDED = '(publickey)\n0\n1300\n1300';

  await story.test('gets the settings from Repair Cluster, and loses password logins and the watchdog', async () => {
    assert.equal(await readFacts(), '(publickey,password)\n10min\n1500\n1500');
    await operator.repairs.restore(id, context);
    assert.equal(await readFacts(), MENDED);
    assert.match(await shell('apt-config dump Acquire::http::Proxy'), /"http:\/\/ann:.+@10\.213\.\d+\.1:/);
    assert.match(await shell('systemctl cat autovt@tty6'), /ConditionVirtualization=!container/);
  });

  await story.test('blames the certificate, not the Dockerfile', () =>
    assert.rejects(deploy(cluster, 'site', folderFrom('busybox')), {
      code: 'downloadFailed',
      message: /does not trust.*deis\.local\.caFile/,
    }),
  );

  await story.test("passes the company's CA to old nodes and to a new one", async () => {
    settings.caFile = proxy.caFile;
    await operator.repairs.restore(id, context);
    await operator.members.replace(id, 'firm-3', context);
    assert.equal(await readFacts(), MENDED);
    assert.deepEqual((await operator.repairs.find(id, context)).missing, []);
  });

  await story.test("builds through proxy and mirror, and shows the proxy's password nowhere", async () => {
    let output = '';
    const { isAnswering } = await deploy(cluster, 'site', folderFrom('busybox'), {
      write: (text) => void (output += text),
    });
    assert.ok(isAnswering);
    assert.deepEqual([...proxy.seen.hosts], [MIRROR]);
    assert.match(output, /through http:\/\/ann:\[hidden\]@/);
    const onNode = await shell(
      'journalctl; docker inspect $(docker ps -q); docker save $(docker images -q) | grep -a ann: || true',
    );
    const log = readFileSync(path.join(storageOf('company'), 'engine.log'), 'utf8');
    assert.equal(/.*cret(%40|@).*/.exec([output, onNode, log].join('\n'))?.[0], undefined);
  });

  await story.test('offers a login at the rate limit, also for an official image', async () => {
    proxy.seen.isLimited = true;
    const asked: string[] = [];
    const askForLogin = (registry: string) => Promise.resolve(void asked.push(registry));
    for (const source of [folderFrom('alpine:3'), { kind: 'image', image: 'httpd' } as const])
      await assert.rejects(deploy(cluster, 'site', source, { askForLogin }), /rate limit for downloads/);
    assert.deepEqual(asked, ['docker.io', 'docker.io']);
  });
});
