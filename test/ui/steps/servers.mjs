/** Choosing servers in the wizard. They are OpenSSH servers on loopback that run no command. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { importTypeScript } from '../../importTypeScript.mjs';
import * as ui from '../recipes.mjs';

const { startOpenSsh, whyNot } = await importTypeScript('test/integration/adapters/openssh.ts');

const SERVERS = 'Create Cheap Cluster: Servers';

export async function chooseServers(t, { page, user }) {
  const box = () => page.locator('.quick-input-widget');

  if (whyNot() !== undefined) return t.skip(whyNot());
  const key = user.makeKey('id_ed25519', 'ed25519', 'open sesame');
  const [server, jump] = await Promise.all([1, 2].map(() => startOpenSsh(key, 'ForceCommand false')));
  user.write('known_hosts', `[127.0.0.1]:${server.port} ${server.hostKeys.ed25519}\n`);
  user.write('hosts', `Host web2\n  ProxyJump 127.0.0.1:${jump.port}\nHost cloud\n  ProxyCommand tunnel %h\n`);
  user.write('config', `Include hosts\nHost web1 web2\n  HostName 127.0.0.1\n  Port ${server.port}\n`);
  t.after(() => Promise.all([server.stop(), jump.stop()]));

  await t.test('servers are picked and typed, and a host key and a passphrase are asked once', async () => {
    await ui.runCommand(page, 'Deis: Create Cheap Cluster');
    await ui.question(page, ui.WHERE);
    await ui.pick(page, 'My own servers');
    await ui.question(page, SERVERS);
    await box().getByText('this ProxyCommand is not supported').waitFor();
    for (const name of ['web1', 'web2']) await box().locator('.monaco-list-row').filter({ hasText: name }).click();
    await box().getByRole('button', { name: 'OK' }).click();
    await ui.inputMessage(page, 'A cluster needs 3 to 9 servers, not 2');
    assert.equal(await box().locator('.quick-input-box input').inputValue(), 'web2, web1');
    await ui.answer(page, `web1, web2, no-such-user@127.0.0.1:${server.port}`);

    await box().getByText('Passphrase of').first().waitFor();
    assert.equal(await ui.answer(page, 'open sesame'), 'password');
    const [, fingerprint] = user.run('ssh-keygen', '-lf', path.join(jump.folder, 'host_ed25519.pub')).split(' ');
    const trust = await ui.answerDialog(page, 'Trust');
    assert.ok(trust.includes('Trust the jump host') && trust.includes(fingerprint), trust);

    await ui.dialog(page).filter({ hasText: "Can't use the servers" }).waitFor();
    // The other servers are checked too, so that all problems are in one list.
    assert.match(
      await ui.answerDialog(page, 'Change Servers'),
      /login as no-such-user@.* failed: it rejected[^]*web1[^]*web2/,
    );
    await ui.inputMessage(page, 'as user@host:port');
    await ui.answer(page, `web1, web2, 127.0.0.1:${server.port}`);

    await ui.question(page, ui.ANSWERS);
    await box()
      .getByRole('option', { name: /Servers, web1, web2, 127\.0\.0\.1:\d+ · 1 may fail/ })
      .waitFor();
    assert.doesNotMatch(fs.readFileSync(user.file('known_hosts'), 'utf8'), new RegExp(`:${jump.port} `));
  });
}
