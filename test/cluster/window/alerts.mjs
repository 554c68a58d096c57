import assert from 'node:assert/strict';
import { importTypeScript } from '../../importTypeScript.mjs';
import * as ui from '../../ui/recipes.mjs';

const { INTERNET } = await importTypeScript('test/cluster/rig/stage.ts');
const { startReceiver } = await importTypeScript('test/webhookReceiver.ts');

let webhook;
const messages = () => webhook.requests.map(({ body }) => JSON.parse(body));

/** The webhook listens until `story` ends. */
export async function setUpAlerts(story, page, picture) {
  webhook = await startReceiver(story, INTERNET);
  await ui.runWithoutNotifications(page, 'Deis: Set Up Alerts…');
  await ui.inputMessage(page, 'Paste the address');
  assert.equal(await page.locator('.quick-input-box input').getAttribute('type'), 'password');
  await picture('alerts-address');
  await ui.answer(page, `${webhook.origin}/hook`);
  await ui.pick(page, /^JSON/);
  await ui.inputMessage(page, 'every five minutes');
  await ui.accept(page);
  await ui.notification(page, 'Alerts are on');
  assert.equal(messages()[0]?.status, 'test');
  await ui.rowSays(page, 'Clusters', 'Alerts', 'JSON');
  await picture('alerts');
}

export function assertNoAlarm() {
  // The nodes share this computer's disk, which may really be nearly full.
  assert.deepEqual(
    messages()
      .slice(1)
      .filter(({ kind }) => kind !== 'disk'),
    [],
    'Deploys and the drill raise no alarm.',
  );
}
