import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { copyOut } from '../../../../src/core/folders/copyFiles';
import type { FolderEntry } from '../../../../src/core/model/data/folders';
import type { SharedFolders } from '../../../../src/core/ports/folders';
import type { Run } from '../../../../src/core/ports/step';

/** As in a bucket, the listing takes everything for a file of four bytes. Without `text`, reading fails. */
function copyFrom(test: TestContext, files: Record<string, { kind: FolderEntry['kind']; text?: string }>) {
  const into = mkdtempSync(path.join(tmpdir(), 'copy-'));
  test.after(() => rmSync(into, { recursive: true }));
  const entry = (name: string, kind: FolderEntry['kind']): FolderEntry => ({ name, kind, bytes: 4, changedAt: 0 });
  const members: Pick<SharedFolders, 'list' | 'read'> = {
    list: async (_, { name, isListing }) =>
      isListing ? Object.keys(files).map((own) => entry(own, 'file')) : [entry('', files[name]?.kind ?? 'folder')],
    read: async (_, { name, write }) => write(Buffer.from(files[name]?.text ?? assert.fail(`${name} is unreadable.`))),
  };
  const copier = { members: members as SharedFolders, run: { signal: test.signal } as Run, report: () => undefined };
  return { into, copied: copyOut(copier, { app: 'shop', sources: [''], into, mayReplace: async () => true }) };
}

describe('A copy from a folder in a bucket', () => {
  it('leaves out links, whether or not they lead to a file', async (test) => {
    const { into, copied } = copyFrom(test, {
      broken: { kind: 'other' },
      file: { kind: 'file', text: 'text' },
      link: { kind: 'other', text: 'a longer text' },
    });
    assert.deepEqual(await copied, { files: 1, bytes: 4, skipped: ['broken', 'link'] });
    assert.deepEqual(readdirSync(into), ['file']);
  });

  it('keeps or names each of two files whose names differ only by case', async (test) => {
    const { into, copied } = copyFrom(test, {
      'Photo.jpg': { kind: 'file', text: 'sand' },
      'photo.jpg': { kind: 'file', text: 'snow' },
    });
    const { skipped } = (await copied) ?? assert.fail();
    const texts = readdirSync(into).map((name) => readFileSync(path.join(into, name), 'utf8'));

    const ignoresCase = existsSync(path.join(into, 'PHOTO.JPG'));
    assert.deepEqual([texts.sort(), skipped], ignoresCase ? [['sand'], ['photo.jpg']] : [['sand', 'snow'], []]);
  });

  it("goes on after a name that Windows can't store", async (test) => {
    const odd = ['why?.pdf', 'a:b', 'a\\b', 'tab\t', 'nul.txt', 'end.'];
    const names = [...odd, 'console.txt'];
    const { into, copied } = copyFrom(
      test,
      Object.fromEntries(names.map((name) => [name, { kind: 'file', text: 'text' }])),
    );
    const { skipped } = (await copied) ?? assert.fail();

    assert.deepEqual(skipped, process.platform === 'win32' ? odd : []);
    assert.deepEqual([...readdirSync(into), ...skipped].sort(), names.sort());
  });

  it("fails if a file can't be read", async (test) => {
    const { into, copied } = copyFrom(test, { file: { kind: 'file' } });
    await assert.rejects(copied, /file is unreadable/);
    assert.deepEqual(readdirSync(into), []);
  });
});
