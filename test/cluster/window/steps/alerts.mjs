import assert from 'node:assert/strict';
import { importTypeScript } from '../../../importTypeScript.mjs';
import * as ui from '../../../ui/recipes.mjs';
import { docker, listNodes } from '../docker.mjs';
import { ensureCluster } from './guestbook.mjs';

const { serveWithTls } = await importTypeScript('test/cluster/rig/httpsStandIns.ts');
const { INTERNET } = await importTypeScript('test/cluster/rig/stage.ts');
const { startReceiver } = await importTypeScript('test/webhookReceiver.ts');

async function enterWebhook(window, url) {
  await window.run('Set Up Alerts…');
  assert.equal(await window.answer('Paste the address', url), 'password');
  await ui.pick(window.page, /^JSON/);
  await window.answer('every five minutes', '');
}

/** Gives a function that lists the messages which the webhook has got. */
export const ensureAlerts = (window) =>
  window.once('alerts', async () => {
    const webhook = await startReceiver(window.story, INTERNET);
    // restic reads every file in this folder, but Node finds the rig's certificate only by its hash.
    for (const node of listNodes()) docker('exec', node, 'openssl', 'rehash', '/etc/ssl/certs');
    await enterWebhook(window, await serveWithTls(window.story, `${webhook.origin}/hook`));
    await window.notified(/Alerts are on/);
    return () => webhook.requests.map(({ body }) => JSON.parse(body));
  });

export const alerts = {
  title: "Set Up Alerts sends its test only if the nodes trust the webhook's certificate",
  async run(window) {
    await ensureCluster(window);
    const refusal = await window.oncePerCluster('untrusted', async () => {
      const webhook = await startReceiver(window.story, INTERNET);
      await enterWebhook(window, await serveWithTls(window.story, `${webhook.origin}/hook`));
      return await window.notified(/SELF_SIGNED_CERT|Alerts are on/);
    });
    assert.match(refusal, /SELF_SIGNED_CERT/);

    const messages = await ensureAlerts(window);
    assert.match(messages()[0].text, /This is a test alert from deis-\d\. 5 of 5 nodes are up/);
    await window.rowSays('Alerts', 'JSON');
  },
};
