import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { PublicKey } from '../../../src/core/model/publicKey';
import { folderOf } from '../apps/apps';
import { run } from '../git/userGit';
import { context, type OpenCluster } from '../rig/window';

const AUTHOR = ['-c', 'user.name=Ann', '-c', 'user.email=ann@example.com'];

/** A git repository whose first commit has these files. */
export async function createRepository(files: Readonly<Record<string, string>>) {
  const source = folderOf(files);
  const { folder } = source;

  async function git(...words: string[]): Promise<string> {
    const output = await run(['git', '-C', folder, ...AUTHOR, ...words]);
    assert.match(output, /exit 0$/);
    return output;
  }

  await git('init', '--initial-branch=main');
  await git('add', '--all');
  await git('commit', '--message=First');
  return {
    source,
    async commit(file: string, content: string): Promise<void> {
      writeFileSync(path.join(folder, file), content);
      await git('commit', '--all', `--message=Change ${file}`);
    },
    async addRemote({ operator, id }: OpenCluster, app: string, key: PublicKey): Promise<void> {
      const plan = await operator.git.planRemote(id, { app, folder, name: 'deis' }, context.signal);
      await operator.git.addRemote(id, plan, key, context);
    },
    /** Gives git's output. */
    push: (remote = 'deis'): Promise<string> => git('push', remote, 'main'),
  };
}
