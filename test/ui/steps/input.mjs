/** Invalid and unusual input for Create Cheap Cluster. The account is simulated by a practice cloud. */
import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { TOKEN } from '../localAccount.mjs';
import * as ui from '../recipes.mjs';

export async function enterOddInput(t, { page, account }) {
  const question = (title) =>
    page.locator('.quick-input-widget .quick-input-title').filter({ hasText: title }).waitFor();

  /** VS Code's file dialog fills in a folder when it has read it, which may overwrite what was typed: then it is typed again. */
  async function chooseFile(name) {
    await question('Private RSA key');
    const input = page.locator('.quick-input-widget .quick-input-box input');
    await page.waitForFunction((element) => element.value.startsWith('/'), await input.elementHandle());
    const option = page.locator('.quick-input-widget').getByRole('option', { name, exact: true });
    await ui.retry(page, `The dialog does not list ${name}`, async (timeout) => {
      if (await option.isVisible()) return;
      await input.fill(path.join(account.home, name));
      await option.waitFor({ timeout });
    });
    await input.press('Enter');
  }

  const taken = { name: 'deis-1', region: 'nyc3', size: 's-1vcpu-1gb', image: 'debian-13-x64' };
  const { droplet } = await (await account.call('POST', '/v2/droplets', taken)).json();
  t.after(() => account.call('DELETE', `/v2/droplets/${droplet.id}`));

  await t.test('a token can be pasted as a line of a shell script', async () => {
    await ui.runCommand(page, 'Deis: Set DigitalOcean Token');
    await ui.answer(page, `export DIGITALOCEAN_TOKEN="${TOKEN}"`);
    await ui.notification(page, 'Token stored');
  });

  await t.test('a taken name is replaced by a free one, and can be changed in the list of answers', async () => {
    await ui.startCreate(page, 'DigitalOcean');
    await question('"deis2" on Debian 13');
    await ui.changeAnswer(page, 'Name');
    await ui.answer(page, 'deis');
    await ui.inputMessage(page, '"deis2" is available');
    await ui.answer(page, 'shop');
    await question('"shop" on Debian 13');
  });

  await t.test('Back keeps the answers for the same place, and only the name for another', async () => {
    const widget = page.locator('.quick-input-widget');
    const goBack = () => widget.getByRole('button', { name: /^Back/ }).click();
    const chooseAgain = async (platform) => {
      await goBack();
      await ui.acceptDefault(page, ui.WHERE);
      await ui.question(page, 'Platform');
      await ui.pick(page, platform);
      await question('"shop" on Debian 13');
    };
    await ui.changeAnswer(page, 'Nodes');
    await ui.pick(page, '7 nodes');
    await ui.changeAnswer(page, 'Region');
    await goBack();
    await question(ui.ANSWERS);

    await chooseAgain('Deis V1');
    await widget.getByRole('option', { name: 'Nodes, 7 · 3 may fail' }).waitFor();
    await chooseAgain('Docker Swarm');
    await widget.getByRole('option', { name: 'Nodes, 5 · 2 may fail' }).waitFor();
    await chooseAgain('Deis V1');
  });

  await t.test('a key file and its passphrase are checked immediately', async () => {
    const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const lock = { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: ' x ' };
    fs.writeFileSync(path.join(account.home, 'key.pub'), publicKey.export({ type: 'spki', format: 'pem' }));
    fs.writeFileSync(path.join(account.home, 'key'), `\ufeff${privateKey.export(lock)}`, 'utf16le');

    await ui.changeAnswer(page, 'SSH key');
    await ui.pick(page, 'Use an existing key…');
    await chooseFile('key.pub');
    assert.match(await ui.answerDialog(page, 'Choose Another File'), /This is a public key/);
    await chooseFile('key');
    await question('SSH key');
    assert.equal(await ui.answer(page, 'x'), 'password');
    await ui.inputMessage(page, 'Wrong passphrase');
    await ui.answer(page, ' x ');
    await page.getByRole('option', { name: 'SSH key, your key file' }).waitFor();
    await ui.acceptDefault(page, ui.ANSWERS);
    await question('Create 5 droplets');
    await ui.pick(page, 'Cancel');
  });
}
