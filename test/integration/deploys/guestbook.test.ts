import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { describe, it } from 'node:test';
import { answering, Computer, textOf } from './computer';
import { MemoryCluster } from './memoryCluster';

describe("The tutorial's guestbook", () => {
  it('is copied into an empty folder only if the user agrees, and its plan follows', async (t) => {
    const computer = new Computer(t, await MemoryCluster.start(t), { 'README.md': '' });
    await computer.deploy('', answering('Cancel'));
    assert.deepEqual(readdirSync(computer.folder).sort(), ['.git', 'README.md']);

    const shown = await computer.deploy('', answering('Add the Guestbook'));
    assert.match(textOf(shown, 'document'), /Django[^]*PostgreSQL database/);
  });

  it('is not offered for a folder with other files', async (t) => {
    const computer = new Computer(t, await MemoryCluster.start(t), { 'notes.txt': '' });
    assert.match(textOf(await computer.deploy('', answering('Add the Guestbook')), 'error'), /no app was found/);
  });
});
