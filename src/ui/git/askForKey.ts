import path from 'node:path';
import type * as vscode from 'vscode';
import { invalidInput, messageOf } from '../../core/model/errors';
import { parsePublicKey, type PublicKey } from '../../core/model/publicKey';
import type { Operator } from '../../core/operator';
import type { OwnKey } from '../../core/ports/programs';
import type { Arguments } from '../arguments';
import { choose, chooseKeyFile, showInputBox } from '../dialogs';
import { withProgress } from '../progress';
import { GIT_KEY_POWER, keyName } from '../words';

export type ChosenKey = PublicKey & Partial<OwnKey>;
type KeyItem = vscode.QuickPickItem & { get(): Promise<ChosenKey | undefined> };

/** `added` are the cluster's keys. Undefined: cancelled. */
export async function askForKey({ git }: Operator, added: readonly PublicKey[]): Promise<ChosenKey | undefined> {
  const own = await withProgress('Looking for your SSH keys', ({ signal }) => git.ownKeys.listKeys(signal));
  const items = own.map((key): KeyItem => ({
    label: `$(key) ${key.file === undefined ? keyName(key) : path.basename(key.file)}`,
    description: [
      key.file === undefined ? 'in the ssh-agent' : key.comment,
      added.some(({ line }) => line === key.line) ? 'already added' : '',
    ]
      .filter((part) => part !== '')
      .join(' · '),
    detail: key.fingerprint,
    get: () => Promise.resolve(key),
  }));
  const create: KeyItem = {
    label: '$(add) Create a key',
    detail: 'Writes ~/.ssh/id_ed25519, without a passphrase',
    get: () => git.ownKeys.createKey(),
  };
  const paste: KeyItem = {
    label: '$(clippy) Paste a public key…',
    detail: 'For a colleague or a CI system',
    get: askForText,
  };
  const file: KeyItem = {
    label: '$(file) Choose a .pub file…',
    async get() {
      const keyFile = await chooseKeyFile('Choose a Public Key', 'Add Key');
      return keyFile === undefined ? undefined : await git.ownKeys.readKeyFile(keyFile);
    },
  };
  const hasUsual = own.some(({ isOffered }) => isOffered);
  const chosen = await choose([...items, ...(hasUsual ? [] : [create]), paste, file], {
    title: 'Which SSH key may push?',
    placeHolder: GIT_KEY_POWER,
  });
  return await chosen?.get();
}

async function askForText(): Promise<PublicKey | undefined> {
  const text = await showInputBox({
    title: 'Paste a Public Key',
    prompt: GIT_KEY_POWER,
    placeHolder: 'ssh-ed25519 AAAA… ann@laptop',
    ignoreFocusOut: true,
    validateInput(value) {
      try {
        return void parsePublicKey(value);
      } catch (error) {
        return messageOf(error);
      }
    },
  });
  return text === undefined ? undefined : parsePublicKey(text);
}

/** Without `key` and `keyFile`, the user's first. */
export async function readKeyArgument({ git }: Operator, args: Arguments): Promise<ChosenKey> {
  if (args.has('key') && args.has('keyFile')) throw invalidInput('Pass "key" or "keyFile", not both.');
  if (args.has('key')) return parsePublicKey(args.string('key'));
  if (args.has('keyFile')) return await git.ownKeys.readKeyFile(args.absolutePath('keyFile'));
  const [first] = await git.ownKeys.listKeys(new AbortController().signal);
  if (first !== undefined) return first;
  throw invalidInput('There is no public key in ~/.ssh or the ssh-agent. Run ssh-keygen, or pass "key" or "keyFile".');
}
