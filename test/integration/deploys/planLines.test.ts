import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { answering, Computer, textOf } from './computer';
import { MemoryCluster } from './memoryCluster';

/** The lines of the dialog before a first deploy. */
async function linesOf(t: TestContext, env: object): Promise<string[]> {
  const computer = new Computer(t, await MemoryCluster.start(t), {
    'package.json': JSON.stringify({ scripts: { start: 'node index.js' } }),
    'index.js': '',
    'deis.jsonc': JSON.stringify({
      apps: {
        site: {
          database: true,
          release: 'migrate',
          processes: { worker: { command: 'work' } },
          env,
        },
      },
    }),
  });
  return textOf(await computer.deploy('', answering()), 'dialog').split('\n');
}

const beginnings = (lines: readonly string[]): string[] => lines.map((line) => line.split(' ', 2).join(' '));

describe('The plan of one app', () => {
  it('names the app once, and has its lines in the order in which things happen', async (t) => {
    const lines = await linesOf(t, { COLOUR: 'teal' });
    assert.deepEqual(beginnings(lines).slice(0, 7), [
      'Deploy shop',
      'Write Dockerfile',
      'Add a',
      'Set COLOUR',
      'Deploy it',
      'Run "migrate"',
      'Start the',
    ]);
  });

  it('leaves out variables, and not what runs, if the dialog is too small', async (t) => {
    const lines = await linesOf(t, Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`NAME_${i}`, 'x'])));
    assert.deepEqual(beginnings(lines).slice(10), ['Deploy it', 'Run "migrate"', 'Start the', 'The editor']);
  });
});
