import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { ClusterError } from '../../src/core/model/errors';
import { askPassphrase } from '../../src/ui/askPassphrase';
import { call, rejection } from './deis';

/** Types each answer and presses Enter. Collects the validation messages. */
function typeInto(answers: readonly string[]): { said: string[]; restore(): void } {
  const said: string[] = [];
  const original = vscode.window.createInputBox;
  const createInputBox = (): vscode.InputBox => {
    const box = original();
    const accepted: (() => void)[] = [];
    let message: string | vscode.InputBoxValidationMessage | undefined;
    const left = [...answers];
    const next = (): void => {
      const answer = left.shift();
      if (answer === undefined) return;
      box.value = answer;
      accepted.forEach((listener) => listener());
    };
    return new Proxy(box, {
      get: (target, key) => {
        if (key === 'onDidAccept') return (listener: () => void) => accepted.push(listener);
        if (key === 'show') return next;
        const value: unknown = Reflect.get(target, key, target);
        return typeof value === 'function' ? (value.bind(target) as unknown) : value;
      },
      set: (target, key, value) => {
        if (key === 'validationMessage') {
          message = value as typeof message;
          if (typeof message === 'string') said.push(message);
          if (typeof message === 'string') setImmediate(next);
        }
        return Reflect.set(target, key, value, target);
      },
    });
  };
  Object.assign(vscode.window, { createInputBox });
  return { said, restore: () => Object.assign(vscode.window, { createInputBox: original }) };
}

describe('Export and Import Access', () => {
  it('the box stays open after a wrong passphrase, and the passphrase is not trimmed', async () => {
    const user = typeInto(['', 'secret', ' secret ']);
    try {
      const answer = await askPassphrase({
        title: 'Import Access',
        prompt: '',
        check: (passphrase) => (passphrase === ' secret ' ? undefined : 'The passphrase is wrong.'),
      });

      assert.equal(answer, ' secret ');
      assert.deepEqual(user.said, ['Enter the passphrase.', 'The passphrase is wrong.']);
    } finally {
      user.restore();
    }
  });

  it('Import Access rejects invalid arguments with the cause, without repeating the passphrase', async () => {
    const folder = await mkdtemp(path.join(os.tmpdir(), 'deis-access-'));
    const file = path.join(folder, 'other.json');
    await writeFile(file, '{}');
    const refusals: readonly (readonly [args: object, message: RegExp])[] = [
      [{ file, passphrase: 'x' }, /not saved by Export Access/],
      [{ file, passphrase: 4711 }, /"passphrase" must be a non-empty string/],
      [{ file: 'other.json', passphrase: 'x' }, /absolute path/],
      [{ file: path.join(folder, 'missing.json'), passphrase: 'x' }, /Can't read/],
      [{ file, passphrase: 'x', token: 'y' }, /Unknown argument token/],
    ];
    for (const [args, message] of refusals) {
      const error = await rejection(call('deis.cluster.importAccess', args));
      assert.ok(ClusterError.is(error, 'invalidInput'));
      assert.match(error.message, message);
      assert.ok(!error.message.includes('4711'));
    }
    assert.equal(await readFile(file, 'utf8'), '{}');
    await rm(folder, { recursive: true });
  });
});
