import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, describe, it } from 'node:test';
import { addNames } from '../../../src/agent/router/internalNames';
import { routedSettings, settingsForRouters } from '../../../src/agent/router/routes';
import { DEFAULT_SETTINGS } from '../../../src/core/model/apps/appSettings';

describe('Internal names', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'hosts-'));
  after(() => rmSync(folder, { recursive: true }));

  it('are added once each, after what Docker and the app have written', async () => {
    const file = path.join(folder, 'hosts');
    writeFileSync(file, '172.17.0.2\tabc\n10.0.0.1 my-api.internal');
    await addNames(file, ['api.internal']);
    await addNames(file, ['api.internal', 'shop.internal']);
    assert.equal(
      readFileSync(file, 'utf8'),
      '172.17.0.2\tabc\n10.0.0.1 my-api.internal\n192.0.2.55 api.internal\n192.0.2.55 shop.internal\n',
    );
  });

  it("leave a public app's settings as an agent of version 0.3.0 reports them", () => {
    assert.equal(
      routedSettings(settingsForRouters({})),
      '{"memoryMb":null,"healthCheck":"image","buildValues":[],"stickySessions":false,"compression":false,"primaryDomain":null,"refuseStalePushes":false}',
    );
    assert.notEqual(routedSettings({ ...DEFAULT_SETTINGS, isPrivate: true }), routedSettings(DEFAULT_SETTINGS));
  });
});
