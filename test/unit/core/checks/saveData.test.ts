import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { it, type TestContext } from 'node:test';
import { saveData } from '../../../../src/core/checks/saveData';

function request(test: TestContext) {
  const into = mkdtempSync(path.join(os.tmpdir(), 'deis-data-'));
  test.after(() => rmSync(into, { recursive: true }));
  return { app: 'shop', into, report: () => undefined };
}

it('A copy of data goes to a new folder, which no name leaves, and in which no file replaces another', async (test) => {
  const given = request(test);
  const names = ['web.1/app/a.png', 'web.1/app/a.png', 'web.1/../../b.png', 'web.1/..\\..\\c:1.png'];
  const { folder, files } = await saveData(given, (receiver) => {
    for (const [index, name] of names.entries()) {
      receiver.begin(name);
      for (const part of ['file ', `${index}`]) receiver.write(Buffer.from(part));
    }
    return Promise.resolve();
  });

  const saved = readdirSync(folder, { recursive: true }).map((name) => path.join(folder, String(name)));
  assert.deepEqual(
    saved.flatMap((file) => (statSync(file).isFile() ? readFileSync(file, 'utf8') : [])).sort(),
    names.map((_, index) => `file ${index}`),
  );
  assert.deepEqual([files, readdirSync(given.into)], [4, [path.basename(folder)]]);
});

it('A copy that breaks off says that it is incomplete', async (test) => {
  await assert.rejects(
    saveData(request(test), () => Promise.reject(new Error('The connection was lost.'))),
    /The copy in .*shop-data-.* is incomplete\. The connection was lost\./,
  );
});
