import assert from 'node:assert/strict';
import path from 'node:path';
import { describe, it } from 'node:test';
import { folderReader } from '../../../../src/adapters/folder/folderReader';
import { readFacts } from '../../../../src/core/deploy/guess/plan/readFacts';
import { Dockerfile, folderOf } from './plans';

describe('The plan of a workspace', () => {
  it('reads the code of a package once, however many apps use it', async (t) => {
    const app = JSON.stringify({ scripts: { start: 'node index.js' }, dependencies: { express: '5', shared: '*' } });
    const folder = await folderOf(t, {
      Dockerfile,
      'package.json': JSON.stringify({ workspaces: ['apps/*', 'packages/*'] }),
      'packages/shared/package.json': JSON.stringify({ name: 'shared' }),
      'packages/shared/src/mail.js': 'export const key = process.env.MAIL_KEY;',
      'apps/api/package.json': app,
      'apps/server/package.json': app,
    });
    const read: string[] = [];
    const readText: typeof folderReader.readText = (top, name, maxMb) => {
      read.push(path.basename(name));
      return folderReader.readText(top, name, maxMb);
    };

    await readFacts({ ...folderReader, readText }, folder);

    assert.equal(read.filter((name) => name === 'mail.js').length, 1);
  });
});
