import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { Docker } from '../../../../src/providers/local/docker';
import { ensureGitFront } from '../../../../src/providers/local/front';

it('Two first calls of Add Git Remote at once create one container, and both get its port', async () => {
  let isCreated = false;
  const docker: Docker = async ([command, ...words]) => {
    if (command === 'run') {
      if (isCreated) throw new Error('The container name is already in use.');
      isCreated = true;
    }
    if (words.includes('--format={{.Image}}')) return ['image'];
    return isCreated ? ['id'] : [];
  };
  const open = () => ensureGitFront(docker, { tag: 'tag', nodeAddress: '10.213.3.11', port: 2222 });
  const [first, second] = await Promise.all([open(), open()]);
  assert.ok(isCreated);
  assert.deepEqual(second, first);
});
