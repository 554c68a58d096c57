import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import { json } from 'node:stream/consumers';
import * as ui from '../../ui/recipes.mjs';

/** The rig's computer, as the nodes see it. */
const ADDRESS = '203.0.113.1';

const messages = [];

export async function setUpAlerts(page, picture) {
  const server = http.createServer(async (request, reply) => {
    messages.push(await json(request));
    reply.end();
  });
  await once(server.listen(0, ADDRESS).unref(), 'listening');
  await ui.runWithoutNotifications(page, 'Deis: Set Up Alerts…');
  await ui.inputMessage(page, 'Paste the address');
  assert.equal(await page.locator('.quick-input-box input').getAttribute('type'), 'password');
  await picture('alerts-address');
  await ui.answer(page, `http://${ADDRESS}:${server.address().port}/hook`);
  await ui.pick(page, /^JSON/);
  await ui.inputMessage(page, 'every five minutes');
  await ui.accept(page);
  await ui.notification(page, 'Alerts are on');
  assert.equal(messages.shift()?.status, 'test');
  await ui.rowSays(page, 'Clusters', 'Alerts', 'JSON');
  await picture('alerts');
}

export function assertNoAlarm() {
  // The nodes share this computer's disk, which may really be nearly full.
  assert.deepEqual(
    messages.filter(({ kind }) => kind !== 'disk'),
    [],
    'Deploys and the drill raise no alarm.',
  );
}
