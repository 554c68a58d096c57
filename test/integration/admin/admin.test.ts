import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { SecuritySeen } from '../../../src/core/admin/securityWatch';
import { ClusterError, type ErrorCode } from '../../../src/core/model/errors';
import type { Journal } from '../../../src/core/model/cluster/journal';
import { adminSecret } from '../../../src/core/model/cluster/secretKeys';
import { SUITE_LIMIT } from '../../suiteLimit';
import { context } from '../core/window';
import { openReadyCluster, type ReadyCluster } from '../readyCluster';

const code =
  (...wanted: ErrorCode[]) =>
  (error: unknown): boolean =>
    ClusterError.is(error, ...wanted);

describe('the administrator of a practice cluster', SUITE_LIMIT, () => {
  let ready: ReadyCluster;
  before(async () => (ready = await openReadyCluster()));
  after(() => ready.computer.dispose());

  /** Resolves when the Security section shows it. */
  const until = (matches: (seen: SecuritySeen) => boolean): Promise<SecuritySeen> =>
    new Promise((resolve) => {
      const { operator, id } = ready;
      const check = (): void => {
        const seen = operator.admin.seen(id);
        if (seen === undefined || !matches(seen)) return;
        subscription.dispose();
        watching.dispose();
        resolve(seen);
      };
      const subscription = operator.onDidChange(check);
      const watching = operator.watch();
      check();
    });

  it('the setup has registered the administrator, closed registration and opened only the public ports', async () => {
    const seen = await until(({ userCount }) => userCount !== undefined);

    assert.deepEqual(
      [seen.admin, seen.isLoginValid, seen.userCount, seen.registration, seen.changedHostKeys],
      ['admin', true, 1, 'admin_only', []],
    );
    assert.deepEqual(ready.operator.snapshots()[0]?.exposure?.publicPorts, [22, 80, 443, 2222]);
  });

  it('a colleague whom the administrator has added can log in, but not as an administrator', async () => {
    const { operator, id } = ready;
    const { admin } = operator;

    const ann = await admin.addUser(id, { username: 'ann', email: 'ann@example.com' }, context());

    assert.match(ann.command ?? '', /^deis login http:\/\/deis\.localhost:\d+ --username=ann$/);
    const { host, port } = new URL(ann.address ?? '');
    const headers = { host, 'content-type': 'application/json' };
    const login = request({ host: '127.0.0.1', port, method: 'POST', path: '/v1/auth/login/', headers });
    login.end(JSON.stringify({ username: 'ann', password: ann.password }));
    const [reply] = (await once(login, 'response')) as [IncomingMessage];
    assert.equal(reply.resume().statusCode, 200);
    await assert.rejects(admin.logIn(id, ann, context()), /"ann" is not an administrator/);
    await assert.rejects(
      admin.addUser(id, { username: 'ann', email: 'ann@example.com' }, context()),
      /"ann" exists already/,
    );
    assert.equal((await admin.readAccount(id)).username, 'admin');
  });

  it('a wrong password is refused, and the stored login stays', async () => {
    const { operator, id } = ready;
    const before = await operator.admin.readAccount(id);

    await assert.rejects(
      operator.admin.logIn(id, { username: 'admin', password: 'wrong' }, context()),
      code('loginRejected'),
    );

    assert.deepEqual(await operator.admin.readAccount(id), before);
    await operator.admin.logIn(id, before, context());
  });

  it('registration can be opened and closed again, and Resume Setup keeps the choice', async () => {
    const { operator, id } = ready;
    await operator.admin.changeRegistration(id, 'enabled', context());
    assert.equal((await until(({ registration }) => registration === 'enabled')).userCount, 2);

    await operator.clusters.resume(id, context());

    assert.equal(operator.admin.seen(id)?.registration, 'enabled');
    await operator.admin.changeRegistration(id, 'admin_only', context());
    assert.equal(operator.admin.seen(id)?.registration, 'admin_only');
  });

  it('a platform whose administrator was registered elsewhere keeps its users when its setup is resumed', async () => {
    const { computer, operator, id } = ready;
    const login = await operator.admin.readAccount(id);
    await operator.admin.changeRegistration(id, 'enabled', context());
    // As on a computer whose version of the extension did not register the administrator.
    const file = path.join(computer.folder, 'clusters', `${id}.json`);
    const journal = JSON.parse(await readFile(file, 'utf8')) as Journal;
    await writeFile(file, JSON.stringify({ ...journal, admin: undefined }));
    await computer.secrets.delete(adminSecret(id));

    await operator.clusters.resume(id, context());

    await assert.rejects(operator.admin.readAccount(id), code('loginRejected'));
    await operator.admin.logIn(id, login, context());
    const seen = operator.admin.seen(id);
    assert.deepEqual([seen?.admin, seen?.userCount, seen?.registration], ['admin', 2, 'enabled']);
  });
});
