import assert from 'node:assert/strict';
import path from 'node:path';
import { describe, it } from 'node:test';
import { folderReader } from '../../../src/adapters/folder/folderReader';
import { readFacts } from '../../../src/planner/plan/readFacts';
import { Dockerfile, folderOf } from './plans';
import { express, inside, manifest } from './sites';

describe('The plan of a workspace', () => {
  it('reads a package once, however many apps use it', async (t) => {
    const apps = ['a', 'b', 'c'].flatMap((name) => Object.entries(inside(`apps/${name}`, express('', 'shared'))));
    const folder = await folderOf(t, {
      Dockerfile,
      ...manifest({}, '', { workspaces: ['apps/*', 'packages/*'] }),
      ...Object.fromEntries(apps),
      ...inside('packages/shared', { ...manifest({}, '', { name: 'shared' }), 'money.js': '' }),
    });
    const read: string[] = [];
    const readText: typeof folderReader.readText = (top, name, maxMb) => {
      read.push(path.join(top, name));
      return folderReader.readText(top, name, maxMb);
    };

    await readFacts({ ...folderReader, readText }, folder);

    assert.equal(read.filter((file) => file.endsWith('money.js')).length, 1);
  });
});
