import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, describe, it } from 'node:test';
import { folderReader } from '../../../../src/adapters/folder/folderReader';
import { parseProcfile } from '../../../../src/agent/deploy/procfile';
import { findProblem, parseDockerfile } from '../../../../src/core/deploy/dockerfile/parse';
import { decodeText } from '../../../../src/core/parse/text';

describe("The bytes of a user's file", () => {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-text-'));
  after(() => rmSync(folder, { recursive: true }));

  it('give the same text in UTF-8 with or without a mark, and in UTF-16 with one', async () => {
    const little = Buffer.from('\uFEFFKöln', 'utf16le');
    for (const bytes of [Buffer.from('Köln'), Buffer.from('\uFEFFKöln'), little, Buffer.from(little).swap16()]) {
      writeFileSync(path.join(folder, 'file'), bytes);
      assert.equal(await folderReader.readText(folder, 'file'), 'Köln');
    }
  });

  for (const [encoding, cause] of [
    ['utf16le', 'UTF-16 without a byte-order mark'],
    ['latin1', 'not UTF-8'],
  ] as const)
    it(`are refused with their cause if they are applied: ${cause}`, async () => {
      const saved = (text: string): string => decodeText(Buffer.from(text, encoding));
      assert.match(findProblem(parseDockerfile(saved('FROM a\nENV CITY=Köln')))?.message ?? '', new RegExp(cause));
      assert.throws(() => parseProcfile(saved('web: serve Köln')), new RegExp(`line 1: .*${cause}`));
      writeFileSync(path.join(folder, '.dockerignore'), 'Schlüssel.pem', encoding);
      await assert.rejects(folderReader.selectSent(folder, []), new RegExp(`Line 1 of .dockerignore .*${cause}`));
    });

  it('may be in another encoding in a comment', () => {
    const saved = (text: string): string => decodeText(Buffer.from(`# Köln\r${text}`, 'latin1'));
    assert.equal(findProblem(parseDockerfile(saved('\nFROM a'))), undefined);
    assert.deepEqual([...(parseProcfile(saved('web: a\rjob: b'))?.keys() ?? [])], ['web', 'job']);
  });
});
