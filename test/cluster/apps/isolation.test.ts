/** Two clients, and a production site with its staging copy. Each way from one to another is tried. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { DeployQuestions } from '../../../src/core/deploy/flow/shared/caller';
import { REGISTRY_USER } from '../../../src/agent/deploy/registry';
import { CALLERS_FOLDER } from '../../../src/agent/docker/containers';
import { UNITS } from '../../../src/protocol';
import { INTERNAL_ROUTER } from '../../../src/protocol/router';
import { containers } from '../rig/nodes';
import { runPlan } from '../deploy/firstDeploy';
import { askAgent } from '../rig/database';
import { eventually } from '../rig/eventually';
import { runSteps } from '../rig/steps.mjs';
import { context } from '../rig/window';
import { deploy, folderOf, siteOf } from './apps';
import { call, FIND_NEIGHBOURS, inProcesses, RAW_SOCKETS, readReports } from './calls';
import { emptyCluster, findLeader } from './cluster';

const FORBIDDEN = '403';
const INVENTED = '198.51.100.7';
const FORGED = `--header 'X-Forwarded-For: ${INVENTED}'`;

/** The pages start only if the API answers their very first call. */
const SITE = {
  'pages/Dockerfile': `FROM busybox\nCOPY --chmod=755 visitor /www/cgi-bin/\nEXPOSE 8080
CMD wget -T 10 -qO /www/index.html $API && exec httpd -f -p 8080 -h /www\n`,
  'pages/visitor': '#!/bin/sh\nprintf "Content-Type: text/plain\\n\\n$HTTP_X_FORWARDED_FOR"\n',
  'api/Dockerfile': 'FROM busybox\nRUN printf rows > /www/index.html\nEXPOSE 8080\nCMD exec httpd -f -p 8080 -h /www\n',
  'deis.jsonc': JSON.stringify({
    apps: {
      pages: { folder: 'pages', env: { API: '${{api.internalUrl}}' }, processes: { web: { count: 1 } } },
      api: { folder: 'api', public: false, processes: { web: { count: 1 } } },
    },
  }),
};

/** Its image claims to belong to the shop. Its jobs succeed if they get the answers that are due. */
const DENTIST = {
  Dockerfile: `FROM busybox\nLABEL deis.app=shop\nRUN printf teeth > /www/index.html\nEXPOSE 8080
CMD exec httpd -f -p 8080 -h /www\n`,
  'app.json': JSON.stringify({
    cron: [
      {
        command: 'wget -qO- http://dentist.internal && wget -qO- http://shop-api.internal 2>&1 | grep 403',
        schedule: '0 3 1 1 *',
      },
    ],
  }),
};
const OTHERS = ['shop', 'shop-api', 'staging', 'staging-api', 'bakery'];

it('Sites on one cluster', { timeout: 1_200_000 }, async (story) => {
  const cluster = await emptyCluster(story);
  const { id, apps, operator, nodes, onAll, onNode } = cluster;
  const { folder } = folderOf(SITE);
  const deployAs = (app: string, answers: Partial<DeployQuestions> = {}) =>
    runPlan(cluster, app, folder, (_, work) => work({ ...context, write: () => undefined }), answers);
  const staging = {
    usualAppOf: () => 'shop',
    appElsewhere: () => undefined,
    offer: async () => true,
    showPassword: () => undefined,
  };
  await Promise.all([
    deployAs('shop').then(() => deployAs('staging', { staging })),
    deploy(cluster, 'dentist', folderOf(DENTIST)).then(() => deploy(cluster, 'bakery', siteOf('bread'))),
  ]);
  const from = (app: string, script: string) => inProcesses(cluster, app, script);
  const publishedPorts = () => onAll(`docker ps --format '{{.Ports}}' | grep -oE '[0-9.]+:[0-9]+'`);

  async function assertNamesAreClosed(): Promise<void> {
    assert.deepEqual(await from('shop', call('shop-api.internal')), ['rows']);
    assert.deepEqual(await from('dentist', call('dentist.internal')), ['teeth']);
    const ways = OTHERS.flatMap((app) => [
      call(`${app}.internal`),
      call(`${app}.internal:443`, FORGED),
      call(INTERNAL_ROUTER.forApps, `--header 'Host: ${app.toUpperCase()}.localhost.'`),
    ]);
    assert.deepEqual(await from('dentist', ways.join(';')), [FORBIDDEN]);
    assert.deepEqual(await from('staging', call('shop-api.internal')), [FORBIDDEN]);
    assert.deepEqual(await from('shop', call('staging-api.internal')), [FORBIDDEN]);
  }

  async function assertPortsAreClosed(): Promise<void> {
    const published = (await publishedPorts()).map((port) => `(wget -T 2 -qO- http://${port} 2> /dev/null) &`);
    assert.deepEqual(await from('dentist', `${published.join(' ')} ${FIND_NEIGHBOURS}; ${RAW_SOCKETS}`), ['no raw']);
  }

  await runSteps(story, {
    first: {
      title: "a site's processes call each other from their first moment, in its first deploy",
      async run() {
        for (const app of ['shop', 'staging']) assert.deepEqual(await from(app, call('127.0.0.1:8080')), ['rows']);
        assert.deepEqual(await onAll('docker ps -aq --filter status=exited --filter label=deis.type'), []);
      },
    },
    names: { title: 'no process calls the internal names of another site', run: assertNamesAreClosed },
    ports: { title: 'no process reaches a port of another app, or has raw sockets', run: assertPortsAreClosed },
    commands: {
      title: 'the same holds for commands and jobs',
      async run() {
        const script = [call('dentist.internal'), call('shop-api.internal'), FIND_NEIGHBOURS, RAW_SOCKETS].join(';');
        const { output } = await apps.run(id, 'dentist', script, context);
        assert.deepEqual(output.match(/[^\r\n]+/g), ['teeth', FORBIDDEN, 'no raw']);
        assert.equal((await apps.runJob(id, 'dentist', 'cron.1', context)).outcome, 'succeeded');
      },
    },
    builds: {
      title: 'a build calls no app, not even its own',
      async run() {
        const own = call(INTERNAL_ROUTER.forApps, "--header 'Host: bakery.internal'");
        const build = `(${own}; ${FIND_NEIGHBOURS}; ${RAW_SOCKETS}) > /www/seen`;
        await deploy(cluster, 'bakery', siteOf('bread', { build }));
        await eventually(async () => assert.deepEqual(await from('bakery', 'cat /www/seen'), [FORBIDDEN, 'no raw']));
      },
    },
    downloads: {
      title: "nor does the ADD of a Dockerfile, which is the node's own download",
      async run() {
        const ports = await publishedPorts();
        const copying = folderOf({ Dockerfile: `FROM busybox\nADD http://${ports[0]}/ /www/index.html\n` });
        await assert.rejects(deploy(cluster, 'bakery', copying), /refused|reset/);
        const atBridge = `$(docker ps --format '{{.Ports}}' | grep -oP ':\\d+(?=->)' | sed "s/^/$(docker network inspect bridge --format '{{(index .IPAM.Config 0).Gateway}}')/")`;
        const script = `for url in ${ports.join(' ')} ${atBridge} $(ls ${CALLERS_FOLDER} | grep '[.]' | sed 's/$/:8080/'); do
          echo "$($1 busybox wget -T 5 -qO- http://$url 2> /dev/null)"; done
          $1 busybox wget -qO- --header 'Host: shop-api.internal' http://${INTERNAL_ROUTER.forNode} || true`;
        assert.deepEqual([...new Set(await onAll(script))].sort(), ['bread', 'rows', 'teeth']);
        assert.deepEqual(await onAll(script, `setpriv --groups ${REGISTRY_USER}`), []);
      },
    },
    visitors: {
      title: 'a public address treats an app like any visitor, also if the private networks are trusted',
      async run(t) {
        const visitAll = (path: string, host: string) =>
          nodes.map(({ address }) => call(`${address}${path}`, `${FORGED} --header 'Host: ${host}'`)).join(';');
        assert.deepEqual(await from('dentist', visitAll('/', 'staging.localhost')), ['401']);
        assert.deepEqual(await from('dentist', visitAll('/', 'shop-api.internal')), ['404']);
        const assertIsNotBelieved = async () => {
          const seen = await from('dentist', visitAll('/cgi-bin/visitor', 'shop.localhost'));
          assert.ok(
            seen.length > 0 && seen.every((each) => /^[\d.]{7,}$/.test(each) && each !== INVENTED),
            seen.join(),
          );
        };
        await assertIsNotBelieved();
        t.after(() => apps.setTrustedProxies(id, [], context));
        await apps.setTrustedProxies(id, ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'], context);
        await eventually(assertIsNotBelieved, 15_000);
        const ofNodes = await onAll(`alias wget='busybox wget'\n${visitAll('/cgi-bin/visitor', 'shop.localhost')}`);
        assert.deepEqual([...new Set(ofNodes)], [INVENTED]);
      },
    },
    owner: {
      title: "the node and the owner's containers call as before",
      async run(t) {
        const toApi = (address: string) => call(address, "--header 'Host: shop-api.internal'");
        const ofNodes = await onAll(`alias wget='busybox wget'\n${toApi(INTERNAL_ROUTER.forNode)}`);
        assert.deepEqual(ofNodes, ['rows', 'rows', 'rows']);
        const image = "$(docker ps --filter label=deis.app=dentist --format '{{.Image}}' | head -1)";
        t.after(() => onAll('docker rm -f mine'));
        await onAll(
          `docker run -d --name mine --label deis.app= ${image} sh -c 'printf mine > /www/index.html; exec httpd -f -p 8080 -h /www'`,
        );
        const script = [toApi(INTERNAL_ROUTER.forApps), FIND_NEIGHBOURS, RAW_SOCKETS].join(';');
        const seen = await onAll(`docker run --rm --label deis.app= ${image} sh -c "$1"`, script);
        assert.deepEqual([...new Set(seen)].sort(), ['bread', 'mine', 'raw', 'rows', 'teeth']);
      },
    },
    allowing: {
      title: 'a refusal is reported, and the owner can allow the call and take that back',
      async run() {
        assert.deepEqual(await from('dentist', call('bakery.internal')), [FORBIDDEN]);
        await eventually(async () => {
          for (const { refusedCalls = [], isolationGaps } of await readReports(cluster)) {
            assert.ok(refusedCalls.some(({ caller, target }) => caller === 'dentist' && target === 'bakery'));
            assert.equal(isolationGaps, undefined);
          }
        }, 30_000);
        await operator.ask(id, 'appSettings', 'setCallers', { app: 'bakery', callers: ['dentist'] }, context);
        assert.deepEqual(await from('dentist', call('bakery.internal')), ['bread']);
        assert.deepEqual(await from('bakery', call('dentist.internal')), [FORBIDDEN]);
        await operator.ask(id, 'appSettings', 'setCallers', { app: 'bakery', callers: [] }, context);
        assert.deepEqual(await from('dentist', call('bakery.internal')), [FORBIDDEN]);
      },
    },
    agent: {
      title: 'all that holds for processes that start while the agents are stopped',
      async run(t) {
        t.after(() => onAll(`systemctl start ${UNITS.agent}`));
        await onAll(`systemctl stop ${UNITS.agent}; systemctl reload ${UNITS.router}`);
        const list = () => onAll('docker ps -q --filter label=deis.app=dentist --filter label=deis.type');
        const before = await list();
        await onAll('docker ps -q --filter label=deis.app=dentist | xargs -r docker kill');
        await eventually(async () => assert.equal((await list()).filter((each) => !before.includes(each)).length, 3));
        // The routers still have the ports of the dentist's former processes.
        assert.deepEqual(await from('dentist', call('dentist.internal')), ['503']);
        assert.deepEqual(await from('shop', call('shop-api.internal')), ['rows']);
        assert.deepEqual(await from('dentist', OTHERS.map((app) => call(`${app}.internal`)).join(';')), [FORBIDDEN]);
        await assertPortsAreClosed();
      },
    },
    reboot: {
      title: 'and after a reboot',
      async run() {
        const [node = assert.fail()] = (await findLeader(cluster)).followers;
        await containers.power(node.id, 'power_off');
        await operator.nodes.power(id, node.name, 'power_on', context);
        await eventually(async () => assert.ok((await askAgent(cluster, node.name, 'status', {})).hasQuorum));
        await apps.scale(id, 'dentist', { web: 4 }, context);
        assert.notEqual(await onNode(node.name, 'docker', 'ps', '-q', '--filter', 'label=deis.app=dentist'), '');
        await eventually(assertNamesAreClosed);
        await assertPortsAreClosed();
      },
    },
  });
});
