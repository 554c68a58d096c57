import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { baseOf } from '../../../../../src/platforms/deis/bases/base';
import { generateHostKey } from '../../../../../src/core/ssh/keys/firstLogin';
import { USER_DATA_INPUT } from './input';

for (const image of ['coreos-stable', 'debian-13-x64']) {
  const base = baseOf(image);

  describe(`The user data of ${base.title}`, () => {
    it("The user data stays below DigitalOcean's limit of 64 KiB, with room for longer URLs", async () => {
      const discoveryUrl = `https://discovery.example.org/${'0'.repeat(200)}`;
      const text = base.renderUserData({ ...USER_DATA_INPUT, discoveryUrl, bootstrapHostKey: await generateHostKey() });

      assert.ok(Buffer.byteLength(text) < 48 * 1024, `${Buffer.byteLength(text)} bytes`);
    });

    it('The user data contains our deisctl, or installs the original from the configured URL', () => {
      const installerUrl = 'https://mirror.example.org/install.sh';

      assert.match(base.renderUserData(USER_DATA_INPUT), /\/opt\/bin\/deisctl refresh-units/);
      assert.match(
        base.renderUserData({ ...USER_DATA_INPUT, installerUrl }),
        /https:\/\/mirror\.example\.org\/install\.sh \| sh -s 1\.13\.4/,
      );
    });
  });
}
