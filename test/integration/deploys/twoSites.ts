/** Two sites on one simulated cluster. The routers are left out. */
import assert from 'node:assert/strict';
import { type TestContext } from 'node:test';
import { changeApp } from '../../../src/agent/apps/changes/change';
import { parseContents, type Contents } from '../../../src/agent/backups/contents';
import { describeWithoutImage } from '../../../src/agent/backups/saveApps';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import type { Report } from '../../../src/agent/cluster/peers';
import { readState } from '../../../src/agent/cluster/state';
import { claimApp, savedAppOf } from '../../../src/agent/restore/cluster/beginApp';
import { withConfiguration, withImage } from '../../../src/agent/restore/cluster/finishApp';
import { mayCall } from '../../../src/core/model/apps/sites';
import { VERSION } from '../../../src/protocol';
import { appSettings } from '../../../src/ui/apps/appSettings';
import { Target } from '../../../src/ui/target';
import { UNREAD_STREAM } from '../../unit/agent/fakes/fakeCluster';
import { CLUSTER, Computer, CONTEXT, textOf, type User } from './computer';
import { Dockerfile, open } from './declaredSite';

export const fileWith = (...keys: string[]) => ({
  ...Object.fromEntries(keys.map((key) => [`${key}/Dockerfile`, Dockerfile])),
  'deis.jsonc': JSON.stringify({
    apps: Object.fromEntries(keys.map((key) => [key, { folder: key, public: key === 'pages' }])),
  }),
});

export const COMPOSE = 'services:\n  pages:\n    build: pages\n    ports: ["80:80"]\n  api:\n    build: api\n';

/** The site `shop` with the private apps `shop-api` and `shop-mail`, and the app `blog` from another repository. */
export async function twoSites(t: TestContext, { deploys = true } = {}) {
  const { cluster, computer } = await open(t, fileWith('pages', 'api', 'mail'));
  const other = new Computer(t, cluster, { Dockerfile });
  const deploy = async (from: Computer, app: string) =>
    assert.equal(textOf(await from.deployAsApiCaller(app), 'error'), '');
  if (deploys) await deploy(computer, 'shop');
  await deploy(other, 'blog');
  const { apps } = computer.core;
  const warningsOf = async (app: string) =>
    (await apps.list(CLUSTER, CONTEXT.signal)).find(({ id }) => id === app)?.warnings ?? [];

  async function report(fields: Partial<Report>): Promise<void> {
    const [node] = cluster.nodes.nodes;
    node.report = { agentVersion: VERSION, ...fields };
    await cluster.nodes.pass(5);
  }
  async function backUp(): Promise<Contents> {
    const saved = await cluster.onAgent(async () => {
      const state = await readState();
      return await Promise.all(state.apps.map((app) => describeWithoutImage(state, app)));
    });
    return parseContents(JSON.stringify({ format: 3, trustedProxies: [], gitKeys: [], certificates: [], apps: saved }));
  }
  const claim = (contents: Contents, app: string, from = 'old') =>
    cluster.onAgent(async () =>
      claimApp(await readState(), contents, savedAppOf(contents, app), { id: 'aaaaaaaa', cluster: from, takenAt: 1 }),
    );
  const finish = (contents: Contents, app: string) =>
    cluster.onAgent(async (agent) => {
      const request = { app, what: 'restore' } as const;
      const saved = savedAppOf(contents, app);
      await changeApp(agent, UNREAD_STREAM, request, async (each) => withConfiguration(await readState(), each, saved));
      await changeApp(agent, UNREAD_STREAM, request, (each) => withImage(each, saved));
    });
  return {
    cluster,
    computer,
    other,
    deploy,
    warningsOf,
    report,
    backUp,
    claim,
    finish,
    callersOf: (name: string): string[] => {
      const { records } = cluster;
      const callers = records.filter((each) => each.name !== name && mayCall(records, each, cluster.record(name)));
      return callers.map((each) => each.name).sort();
    },
    create: (app: string) => apps.create(CLUSTER, app, CONTEXT),
    async destroy(...names: string[]): Promise<void> {
      for (const app of names) await apps.destroy(CLUSTER, app, CONTEXT);
    },
    set: async (app: string, changes: object) =>
      (await computer.call(appSettings, { app, ...changes })) as { allowedCallers: unknown; warning?: string },
    /** Leaves the records as version 0.10.0 has written them. */
    async makeOlder(): Promise<void> {
      for (const { name } of cluster.records)
        await cluster.onAgent(() => updateApp(name, (app) => ({ ...app, id: undefined, site: undefined })));
    },
    refuse: (caller: string, target: string) => report({ refusedCalls: [{ caller, target, at: Date.now() }] }),
    async clickWarning(name: string, user: User) {
      const [warning = assert.fail(`${name} has no warning.`)] = await warningsOf(name);
      return await computer.run(appSettings, new Target(CLUSTER, undefined, undefined, { name, warning }), user);
    },
  };
}

export const asOlderBackup = (contents: Contents): Contents => ({
  ...contents,
  apps: contents.apps.map((app) => ({ ...app, id: undefined, site: undefined, callers: undefined })),
});
