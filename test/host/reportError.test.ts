import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { ClusterError } from '../../src/core/model/errors';
import { reportError } from '../../src/ui/reportError';
import { answerBoxes } from './window';

const log = { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined };

describe('The notification of an error', () => {
  async function buttonsFor(error: Error): Promise<readonly string[] | undefined> {
    const boxes = answerBoxes(undefined);
    try {
      await reportError(error, log, undefined, ['resumeSetup', 'destroyCluster']);
      return boxes.shown[0]?.buttons;
    } finally {
      boxes.restore();
    }
  }

  it('a line of a build makes no link, and a web address may', async () => {
    const boxes = answerBoxes();
    const message = '[a](command:b) [https://c](COMMAND:b) [d](file:///e) [f](https://g) [https://h](https://h)';
    await reportError(new ClusterError(message, { code: 'buildFailed' }), log).finally(() => boxes.restore());
    assert.deepEqual(boxes.shown[0]?.text.match(/\[[^\]]+\]\([^\s)]+\)/g), [
      '[[https://c](https://c)',
      '[https://g](https://g)',
      '[https://h](https://h)',
    ]);
  });

  it('the error of a command with arguments, as from a key binding, makes no link', async () => {
    await assert.rejects(
      async () => vscode.commands.executeCommand('deis.app.destroy', { '[a](command:b)': 1 }),
      /\[a\] \(command:b\)/,
    );
  });

  it('an error has two buttons at most, the most useful first', async () => {
    const rejected = new ClusterError('The token was rejected.', { code: 'tokenRejected', remedy: 'setToken' });

    assert.deepEqual(await buttonsFor(rejected), ['Set DigitalOcean Token', 'Resume Setup']);
    const late = new ClusterError('deis-1 did not answer.', { code: 'timedOut', remedy: 'resumeSetup' });
    assert.deepEqual(await buttonsFor(late), ['Resume Setup', 'Destroy Cluster']);
    assert.deepEqual(await buttonsFor(new TypeError('x is undefined')), ['Show Extension Log', 'Resume Setup']);
  });
});
