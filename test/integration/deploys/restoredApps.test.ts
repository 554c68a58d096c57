/** What the user and deis.jsonc have each set is still told apart after a backup and a restore. The bucket and the image are left out. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { changeApp } from '../../../src/agent/apps/changes/change';
import { parseContents } from '../../../src/agent/backups/contents';
import { describeWithoutImage } from '../../../src/agent/backups/saveApps';
import { readState } from '../../../src/agent/cluster/state';
import { claimApp, savedAppOf } from '../../../src/agent/restore/cluster/beginApp';
import { endPause } from '../../../src/agent/restore/cluster/endPause';
import { withConfiguration, withImage } from '../../../src/agent/restore/cluster/finishApp';
import { UNREAD_STREAM } from '../../unit/agent/fakes/fakeCluster';
import { CLUSTER, CONTEXT } from './computer';
import { LIVE, SANDBOX, staging } from './staging';

type Staging = Awaited<ReturnType<typeof staging>>;

/** Backs the app up, destroys it, and restores it. It is paused then. */
async function restore({ cluster, computer }: Staging): Promise<void> {
  const app = await cluster.onAgent(async () => describeWithoutImage(await readState(), cluster.record('staging')));
  const json = JSON.stringify({ format: 1, trustedProxies: [], gitKeys: [], certificates: [], apps: [app] });
  const contents = parseContents(json);
  const saved = savedAppOf(contents, 'staging');
  await computer.core.apps.destroy(CLUSTER, 'staging', CONTEXT);
  await cluster.onAgent(async (agent) => {
    const request = { app: 'staging', what: 'restore' } as const;
    await claimApp(await readState(), contents, saved, { id: 'aaaaaaaa', cluster: 'old', takenAt: 1 });
    await changeApp(agent, UNREAD_STREAM, request, async (each) => withConfiguration(await readState(), each, saved));
    await changeApp(agent, UNREAD_STREAM, request, async (each) => withImage(each, saved));
  });
}

const resume = ({ cluster }: Staging) => cluster.onAgent((agent) => endPause(agent, UNREAD_STREAM, { cluster: 'new' }));

describe('A restored app', () => {
  const WORKERS = { processes: { worker: { command: 'work', count: 2 }, mail: { command: 'send' } } };

  it("keeps its own values through an edit and a push, while the file's follow the file", async (t) => {
    const app = await staging(t, { env: { PAY_URL: LIVE, HOOK: 'a', MODE: 'a', BACK: '${{site.url}}/a' } });
    await app.computer.setConfig('staging', { PAY_URL: SANDBOX, HOOK: null });
    await restore(app);
    await resume(app);

    const said = await app.release('push', { env: { PAY_URL: 'b', HOOK: 'b', MODE: 'b', BACK: '${{site.url}}/b' } });

    const expected = { PAY_URL: SANDBOX, MODE: 'b', BACK: 'http://staging.example.test/b' };
    assert.deepEqual(await app.computer.readConfig('staging'), expected);
    assert.match(said, /not applied.*PAY_URL, HOOK\./);
  });

  it('has the numbers of the types that its release lacked, also after a backup during the pause', async (t) => {
    const app = await staging(t, WORKERS);
    await app.scale({ worker: 4, mail: 0 });
    await app.release('push', {});
    await restore(app);
    await restore(app);
    await resume(app);

    await app.release('apiCaller', WORKERS);
    assert.deepEqual(app.counts(), { web: 3, worker: 4, mail: 0 });
  });

  it('starts no such type before its pause ends', async (t) => {
    const app = await staging(t, WORKERS);
    await app.scale({ worker: 4, mail: 0 });
    await app.release('push', {});
    await restore(app);

    await app.release('push', WORKERS);
    assert.deepEqual(app.counts(), { web: 3, worker: 0, mail: 0 });
    await resume(app);
    assert.deepEqual(app.counts(), { web: 3, worker: 4, mail: 0 });
  });

  it('tells a type of the Procfile that was stopped from one that has never run', async (t) => {
    const app = await staging(t, {}, { Procfile: 'web: serve\nmail: send\njobs: work' });
    await app.scale({ mail: 1 });
    await app.scale({ mail: 0 });
    await restore(app);
    await resume(app);

    await app.release('push', { processes: { mail: { count: 2 }, jobs: { count: 2 } } });
    assert.deepEqual(app.counts(), { web: 3, mail: 0, jobs: 2 });
  });
});
