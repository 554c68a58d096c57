import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { ClusterError } from '../../src/core/model/errors';
import type { ClusterSnapshot, PlatformSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import { deisApps } from '../../src/platforms/deis/apps/deisApps';
import type { Services } from '../../src/ui/calls/services';
import { deployApp } from '../../src/ui/deploy/deploy';
import { settlePort } from '../../src/ui/deploy/deployPort';
import { askForRequest } from '../../src/ui/deploy/askForRequest';
import { Target } from '../../src/ui/target';
import { DEIS } from '../software';
import { activate, call, rejection } from './deis';
import { fakeRun } from './fakeDeploy';
import { answerBoxes, choosing } from './window';

const SAMPLE = path.join(path.sep, 'extension', 'media', 'sample');

function servicesWith(apps: readonly string[]): Services {
  const deploys: Partial<Operator['deploys']> = {
    canPush: () => Promise.resolve(false),
    hasDockerfile: () => Promise.resolve(false),
  };
  const context = {
    asAbsolutePath: (name: string) => path.join(path.sep, 'extension', name),
    workspaceState: { get: () => undefined, update: () => Promise.resolve() },
  };
  const listed = { list: () => Promise.resolve(apps.map((id) => ({ id }))), rulesOf: () => deisApps.rules };
  return { operator: { get: () => Promise.resolve({ deploys, apps: listed }) }, context } as unknown as Services;
}

describe('Deploy App', () => {
  const cluster = { id: 'deis-1', name: 'deis', software: DEIS } as ClusterSnapshot;

  async function askForDeploy(apps: readonly string[], app?: string) {
    const services = servicesWith(apps);
    Object.assign(services.operator, { find: () => cluster, snapshots: () => [cluster] });
    const target = new Target(cluster.id, undefined, undefined, app === undefined ? undefined : { name: app });
    const { request } = (await askForRequest(services, { by: 'user', target })) ?? {};
    return request && { app: request.app, source: request.source };
  }

  it('the first deploy needs no project: the sample app and a name are two answers', async () => {
    const list = choosing('sample');
    const boxes = answerBoxes('my-first-app');
    try {
      const answer = await askForDeploy([]);
      assert.deepEqual(answer, { app: 'my-first-app', source: { kind: 'docker', folder: SAMPLE } });
    } finally {
      boxes.restore();
      list.restore();
    }
  });

  it('an open folder is the first choice only once it has more than a new repository', async () => {
    const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-empty-'));
    const original = Object.getOwnPropertyDescriptor(vscode.workspace, 'workspaceFolders') ?? {};
    const open = [{ name: 'shop', uri: vscode.Uri.file(folder) }];
    Object.defineProperty(vscode.workspace, 'workspaceFolders', { get: () => open });
    const list = choosing();
    try {
      for (const file of ['.gitignore', 'README.md', 'license-server.js']) {
        writeFileSync(path.join(folder, file), '');
        await askForDeploy([]);
      }
      assert.deepEqual(
        list.lists.map(([first]) => first),
        ['$(beaker) The sample app', '$(beaker) The sample app', '$(folder) shop'],
      );
    } finally {
      list.restore();
      Object.defineProperty(vscode.workspace, 'workspaceFolders', original);
      rmSync(folder, { recursive: true });
    }
  });

  it('an app that exists already is offered first for the next release', async () => {
    const list = choosing('sample', 'sample');
    try {
      const answer = await askForDeploy(['blog', 'sample']);
      assert.equal(answer?.app, 'sample');
      assert.deepEqual(list.lists[1], ['sample', 'blog', '$(add) New app…']);
    } finally {
      list.restore();
    }
  });

  it('on the row of an app only its new content is asked for', async () => {
    const list = choosing('image');
    const boxes = answerBoxes('nginx:1.17');
    try {
      const answer = await askForDeploy(['blog'], 'blog');
      assert.deepEqual(answer, { app: 'blog', source: { kind: 'image', image: 'nginx:1.17' } });
    } finally {
      boxes.restore();
      list.restore();
    }
  });

  it('the port is asked for once, and again when EXPOSE changes to several', async () => {
    const services = servicesWith([]);
    const stored = new Map<string, unknown>();
    const workspaceState = { get: (key: string) => stored.get(key), update: stored.set.bind(stored) };
    Object.assign(services.context, { workspaceState });
    const { deploys } = await services.operator.get();
    const boxes = answerBoxes('8000', '81');
    try {
      const answers = [];
      for (const ports of [
        { exposed: [] },
        { exposed: [] },
        { exposed: ['80'], port: 80 },
        { exposed: ['80', '81'] },
      ]) {
        Object.assign(deploys, { readPorts: () => Promise.resolve(ports) });
        answers.push(await settlePort(services, deisApps.rules, '/shop'));
      }
      assert.deepEqual(answers, [{ port: 8000 }, { port: 8000 }, {}, { port: 81 }]);
    } finally {
      boxes.restore();
    }
  });

  /** A cluster whose platform was last seen in one state and is in another by now. */
  function servicesOf(seen: PlatformSnapshot['state'], now = seen): Services {
    const clusterIn = (state: PlatformSnapshot['state']): ClusterSnapshot => ({
      ...cluster,
      units: [],
      platform: { state, missing: [], stopped: [] },
    });
    let found = clusterIn(seen);
    const refresh = (): Promise<void> => {
      found = clusterIn(now);
      return Promise.resolve();
    };
    const services = servicesWith([]);
    const get = async (): Promise<unknown> => ({ ...(await services.operator.get()), refresh });
    return { ...services, operator: { get, find: () => found, snapshots: () => [found] } } as unknown as Services;
  }

  for (const [state, words] of [
    ['stopped', /is stopped/],
    ['notInstalled', /is not installed/],
  ] as const) {
    it(`a deploy to a platform that ${words.source} is refused at once and offers Start Platform`, async () => {
      const list = choosing();
      try {
        await assert.rejects(deployApp(servicesOf(state), { by: 'user', target: new Target('deis-1') }), (error) => {
          assert.ok(ClusterError.is(error, 'controllerUnavailable'));
          assert.match(error.message, words);
          return error.remedy === 'startPlatform';
        });
      } finally {
        list.restore();
      }
    });
  }

  it('a platform that was started in a terminal since the last look gets a deploy', async () => {
    const list = choosing();
    try {
      await deployApp(servicesOf('stopped', 'complete'), { by: 'user', target: new Target('deis-1') });
      assert.equal(list.lists.length, 1);
    } finally {
      list.restore();
    }
  });

  it('after the deploy of an app that is scaled to 0, Scale App is offered instead of its logs', async () => {
    const services = servicesOf('complete');
    const core = await services.operator.get();
    const deployed = { app: 'blog', address: 'http://blog', isAnswering: false, isScaledToZero: true };
    Object.assign(core.deploys, { run: fakeRun(() => Promise.resolve(deployed)) });
    Object.assign(services.context, { subscriptions: [] });
    const list = choosing('image');
    const boxes = answerBoxes('nginx:1.17');
    try {
      const target = new Target('deis-1', undefined, undefined, { name: 'blog' });
      await deployApp(services, { by: 'user', target });
      assert.deepEqual(boxes.shown.at(-1)?.buttons, ['Scale App…']);
    } finally {
      boxes.restore();
      list.restore();
    }
  });

  it('a program gets a reason for arguments that name no content, or two', async () => {
    await activate();
    for (const args of [{ sample: true, image: 'nginx' }, {}, { folder: 'relative' }, { sample: true, port: 0 }]) {
      const error = await rejection(call('deis.app.deploy', { cluster: 'none', app: 'a', ...args }));
      assert.equal(error.code, 'invalidInput');
    }
  });
});
