import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ClusterError } from '../../../../src/core/model/errors';
import { newJournal, type Journal } from '../../../../src/core/model/cluster/journal';
import { JournalFile, JournalFolder } from '../../../../src/core/steps/journalFile';
import { SPEC } from '../../../samples';

describe('Journal of a cluster', () => {
  let storage: string;
  let folder: JournalFolder;
  let journal: Journal;
  beforeEach(async () => {
    storage = await mkdtemp(path.join(os.tmpdir(), 'deis-journal-'));
    folder = new JournalFolder(storage);
    await folder.make();
    journal = newJournal('deis-abcde', SPEC, { accountUuid: 'a', createdAt: 1 });
  });
  afterEach(() => rm(storage, { recursive: true, force: true }));

  it('A journal is read back unchanged', async () => {
    const file = new JournalFile(folder.fileOf(journal.id), journal);

    await file.change((data) => {
      data.sshKey = { id: 7, fingerprint: 'aa:bb', isOurs: true };
    });

    assert.deepEqual(await folder.read('deis-abcde'), file.data);
    assert.deepEqual(await folder.ids(), ['deis-abcde']);
  });

  it('Every change is saved in order, and no other file is left', async () => {
    const file = new JournalFile(folder.fileOf(journal.id), journal);

    await Promise.all(
      Array.from({ length: 20 }, (_, i) =>
        file.change((data) => {
          data.nodes = data.nodes.map((node) => ({ ...node, instanceId: i }));
        }),
      ),
    );

    assert.equal((await folder.read(journal.id)).nodes[0]?.instanceId, 19);
    assert.deepEqual(await readdir(folder.folder), ['deis-abcde.json']);
  });

  it('A failed write leaves the old journal intact', async () => {
    const file = new JournalFile(folder.fileOf(journal.id), journal);
    await file.change(() => undefined);
    const before = await readFile(file.file, 'utf8');
    const lost = new JournalFile(path.join(folder.folder, 'missing', 'x.json'), journal);

    await assert.rejects(lost.change(() => undefined));

    assert.equal(await readFile(file.file, 'utf8'), before);
  });

  for (const [what, text] of [
    ['is not JSON', '{"version":1'],
    ['is empty', ''],
    ['has an unknown version', '{"version":2}'],
    ['lacks a field', JSON.stringify({ version: 1, id: 'deis-abcde' })],
  ] as const) {
    it(`A journal that ${what} is reported with its path and a remedy`, async () => {
      await writeFile(folder.fileOf('deis-abcde'), text);

      await assert.rejects(folder.read('deis-abcde'), (error: unknown) => {
        assert.ok(ClusterError.is(error, 'journalDamaged'));
        assert.ok(error.message.includes(folder.fileOf('deis-abcde')));
        assert.match(error.message, /Destroy Cluster.*deis-cluster:deis-abcde/);
        return true;
      });
    });
  }

  it('A journal in the file of another cluster is refused', async () => {
    await writeFile(folder.fileOf('deis-other'), JSON.stringify(journal));

    await assert.rejects(folder.read('deis-other'), /it belongs to deis-abcde/);
  });
});
