import { readFile, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import path from 'node:path';
import { ClusterError } from '../../core/model/errors';
import type { OwnKey } from '../../core/model/cluster/requests';
import type { Operator } from '../../core/operator';
import { decodeText } from '../../core/parse/text';
import { chooseKeyFile, showWarning } from '../dialogs';
import { ask, pick, type Outcome, type StepInfo } from '../wizard';

/** A private key is a few KB. A larger file was chosen by mistake. */
const MAX_KEY_BYTES = 64 * 1024;

/** Reads a key file. `~/` is the home directory. @throws ClusterError keyUnusable */
export async function readKeyFile(given: string): Promise<string> {
  const file = given.replace(/^~(?=[/\\])/, homedir());
  if (!path.isAbsolute(file)) throw unusable(`"${given}" is not an absolute path. Start the path with / or ~/.`);
  try {
    const facts = await stat(file);
    if (facts.isDirectory()) throw unusable(`${file} is a folder. Choose a key file.`);
    if (!facts.isFile()) throw unusable(`${file} is not a regular file. Choose a key file.`);
    if (facts.size > MAX_KEY_BYTES) throw unusable(`${file} is too large for a private key. Choose another file.`);
    return decodeText(await readFile(file));
  } catch (error) {
    throw ClusterError.is(error) ? error : unusable(describe(file, error));
  }
}

const unusable = (message: string): ClusterError => new ClusterError(message, { code: 'keyUnusable' });

function describe(file: string, error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : 'unknown error';
  switch (code) {
    case 'ENOENT':
    case 'ENOTDIR':
      return `${file} does not exist. Choose another file.`;
    case 'EACCES':
    case 'EPERM':
      return `No permission to read ${file}. Change its permissions, or choose another file.`;
    default:
      return `Can't read ${file} (${code}). Choose another file.`;
  }
}

/** The value is undefined for a new key. */
export async function askForKey(
  operator: Operator,
  info: StepInfo,
  isOwn: boolean,
): Promise<Outcome<OwnKey | undefined>> {
  for (;;) {
    const kind = await pick<'new' | 'own'>({
      ...info,
      placeholder: 'Which SSH key do you want to use for the nodes?',
      items: [
        {
          label: '$(key) Create a new key',
          description: 'recommended',
          detail: "An RSA key, stored only in VS Code's secret storage.",
          value: 'new',
        },
        {
          label: '$(file) Use an existing key…',
          detail: 'Must be an RSA key: the platform supports no other type. A copy is kept in secret storage.',
          value: 'own',
        },
      ],
      active: (value) => value === (isOwn ? 'own' : 'new'),
    });
    if (typeof kind !== 'object') {
      return kind;
    }
    if (kind.value === 'new') {
      return { value: undefined };
    }
    const ownKey = await askForKeyFile(operator, info);
    if (ownKey !== 'back') {
      return ownKey;
    }
  }
}

const CHOOSE_ANOTHER = 'Choose Another File';

/** Asks for a key file and, if needed, its passphrase, and checks the key. `back`: the user chose no file. */
export async function askForKeyFile(operator: Operator, info: StepInfo): Promise<Outcome<OwnKey>> {
  for (;;) {
    const file = await chooseKeyFile('Private RSA key', 'Use This Key');
    if (file === undefined) return 'back';
    try {
      const privateKey = await readKeyFile(file);
      const isLocked = operator.clusters.checkKey({ privateKey }) === 'locked';
      return isLocked ? await askForPassphrase(operator, privateKey, info) : { value: { privateKey } };
    } catch (error) {
      if (!ClusterError.is(error, 'keyUnusable')) throw error;
      const message = `Can't use ${path.basename(file)}`;
      const options = { modal: true, detail: error.message };
      const chosen = await showWarning(message, options, CHOOSE_ANOTHER);
      if (chosen !== CHOOSE_ANOTHER) return 'back';
    }
  }
}

/** The input box stays open until the passphrase is correct. */
async function askForPassphrase(
  operator: Operator,
  privateKey: string,
  { title, step, totalSteps }: StepInfo,
): Promise<Outcome<OwnKey>> {
  return await ask({
    title,
    step,
    totalSteps,
    isFollowUp: true,
    prompt: 'The key is encrypted. Enter its passphrase, which is used once and not stored.',
    placeholder: 'Passphrase',
    isPassword: true,
    // Not trimmed: a passphrase may start or end with a space.
    read: (passphrase) => {
      if (passphrase === '') return { problem: 'Enter the passphrase of the key.' };
      const value = { privateKey, passphrase };
      try {
        operator.clusters.checkKey(value);
        return { value };
      } catch (error) {
        if (ClusterError.is(error, 'keyUnusable')) return { problem: error.message };
        throw error;
      }
    },
  });
}
