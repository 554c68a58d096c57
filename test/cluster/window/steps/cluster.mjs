/** The steps that concern no single app. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import * as ui from '../../../ui/recipes.mjs';
import { docker, inventory } from '../docker.mjs';
import { ensureCluster } from './guestbook.mjs';

export const gitKey = {
  title: 'a git key is added with a word on its power, and removed in the tree',
  async run(window) {
    const { page } = window;
    await ensureCluster(window);
    const file = path.join(fs.mkdtempSync(window.file('ssh-')), 'key');
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', 'ci@example.com', '-f', file]);
    await window.run('Add Git Key…');
    await ui.pick(page, 'Paste a public key…');
    await window.answer('configuration', fs.readFileSync(`${file}.pub`, 'utf8').trim());
    await ui.pick(page, 'Only push');
    await window.notified(/The key can push to/);

    await window.expand('Security', 'Git keys');
    await window.chooseInRow('ci@example.com', 'Remove Git Key…');
    await ui.answerDialog(page, 'Remove Key');
    await window.row('ci@example.com').waitFor({ state: 'hidden' });
  },
};

export const split = {
  title: 'Show Quorum splits the real network, and the dashboard names the nodes whose numbers it lacks',
  async run(window) {
    await ensureCluster(window);
    await window.run('Show Quorum');
    const quorum = ui.webview(window.page);
    await quorum.getByRole('button', { name: 'Two against three' }).click();
    await quorum.getByText('3 votes: the majority').first().waitFor();
    await window.rowSays(ui.CLUSTER, /3 of 5|none may fail/);

    await ui.runCommand(window.page, 'View: Close All Editors');
    await window.run('Show Dashboard');
    await ui
      .webview(window.page)
      .getByText(/No answer came from deis-\d.*whose numbers are missing/)
      .waitFor();
  },
};

export const destroy = {
  title: 'Destroy Cluster names the data, and removes all of the cluster and nothing else',
  async run(window) {
    const { page } = window;
    const { dockerBefore } = await ensureCluster(window);
    await window.row(/^guestbook/).waitFor();
    const hasShop = await window.row(/^shop/).isVisible();
    await window.run('Destroy Cluster');
    const question = await window.quickInput.getByText('5 containers and all their data').innerText();
    await ui.answer(page, 'deis');
    await window.notified(/Its containers, volumes and network are removed/);
    await ui.notificationButton(page, 'Its containers', 'Remove Image');
    await window.notified(/The image of the nodes is removed/);

    assert.deepEqual(inventory(), dockerBefore);
    assert.deepEqual(docker('images', '-q', 'deis-node'), []);
    assert.match(question, /databases? of .*guestbook/);
    if (hasShop) assert.match(question, /Redis of [^.]*shop/);
    await page.getByRole('button', { name: 'Deploy This Folder' }).waitFor();
  },
};
