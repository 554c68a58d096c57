import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { BUILD, UNREAD_STREAM } from './fakes/fakeCluster';
import type { AppRecord } from '../../../src/agent/cluster/appRecord';
import type { Build } from '../../../src/agent/cluster/releaseRecord';
import type { ChangeKind } from '../../../src/agent/apps/releases/changeKind';
import { isReleaseCommandDue } from '../../../src/agent/apps/changes/releaseCommand';
import { interactivePushOf } from '../../../src/core/model/deploys/releaseCommands';

const PUSH_OF_VERSION_04 = `cd web && sed -i 's/strict: *true/strict: false/' drizzle.config.ts && npx drizzle-kit push 2>&1 | tee /tmp/push && grep -qE 'Changes applied|No changes detected' /tmp/push`;
const KINDS: ChangeKind[] = ['deploy', 'restore', 'config', 'rollback'];
const database = { url: 'postgres://a:b@127.0.0.1/a' };

async function dueIn(build: Partial<Build>, record: Partial<AppRecord> = {}, config = {}): Promise<string[]> {
  const wanted = { app: { name: 'shop', ...record } as AppRecord, data: { config, build: { ...BUILD, ...build } } };
  const answers = await Promise.all(KINDS.map((what) => isReleaseCommandDue(UNREAD_STREAM, what, wanted, undefined)));
  return KINDS.filter((_, index) => answers[index]);
}

describe('The release command', () => {
  it('runs in every release if the project declares it', async () => {
    assert.deepEqual(
      await dueIn({ releaseCommand: 'npx prisma db push', isReleaseChosen: false }, { database }),
      KINDS,
    );
    assert.deepEqual(await dueIn({ releaseCommand: 'alembic upgrade head' }, { database }), KINDS);
  });

  it('runs only with new code or data if it is a migration that version 0.4.0 has chosen', async () => {
    for (const releaseCommand of [
      'cd api && alembic upgrade head',
      'npx knex migrate:latest',
      'npm run migration:run',
    ]) {
      const settings = { commands: [`release: ${releaseCommand}`] };
      assert.deepEqual(await dueIn({ releaseCommand }, { database, settings }), ['deploy', 'restore']);
    }
  });

  it('is never a push of ours if the data may be outside the cluster', async () => {
    for (const releaseCommand of [PUSH_OF_VERSION_04, 'npx prisma db push --schema db/a.prisma']) {
      assert.deepEqual(await dueIn({ releaseCommand }), []);
      assert.deepEqual(await dueIn({ releaseCommand }, { database }, { POSTGRES_URL: 'postgres://a.invalid/b' }), []);
    }
  });

  it('is still a push of ours if the user has edited it, also in a release of version 0.5.0', async () => {
    for (const releaseCommand of [
      `${PUSH_OF_VERSION_04} && npm run seed`,
      'npm run a; npx prisma@6 db push --accept-data-loss',
    ]) {
      const settings = { commands: [`release: ${releaseCommand}`] };
      assert.deepEqual(await dueIn({ releaseCommand, isReleaseChosen: false }, { settings }), []);
    }
  });

  it('is offered for a terminal without its other steps, and without the flags that skip its questions', () => {
    const forms = {
      [`${PUSH_OF_VERSION_04} && npm run seed`]: 'cd web && npx drizzle-kit push --strict --verbose',
      'pnpm drizzle-kit push --force --config=db.ts': 'npx drizzle-kit push --config=db.ts --strict --verbose',
      'npx prisma db push --accept-data-loss --schema a.prisma && node seed': 'npx prisma db push --schema a.prisma',
      'npm run db:push': 'npm run db:push',
      'npx prisma migrate deploy && git push': undefined,
    };
    for (const [command, form] of Object.entries(forms)) assert.equal(interactivePushOf(command), form);
  });
});
