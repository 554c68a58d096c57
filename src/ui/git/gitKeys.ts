import path from 'node:path';
import * as vscode from 'vscode';
import { hasPlatform } from '../../core/model/apps';
import { invalidInput, messageOf } from '../../core/model/errors';
import { parsePublicKey, type PublicKey } from '../../core/model/publicKey';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { Operator } from '../../core/operator';
import type { OwnKey } from '../../core/ports/programs';
import type { Arguments } from '../arguments';
import type { Command, Services } from '../calls/services';
import { choose, chooseKeyFile, confirm, showInfo, showInputBox, tell } from '../dialogs';
import { withProgress } from '../progress';
import { resolveTarget, type Call } from '../target';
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

export const ADDING_A_KEY = "Adding a key that can replace any app and read that app's configuration";

/** Undefined: the user cancelled. */
export async function findGitCluster(
  { operator }: Services,
  call: Call,
  question: string,
): Promise<ClusterSnapshot | undefined> {
  const none = 'No cluster with Docker Swarm is running.';
  return (await resolveTarget(operator, call, { question, cluster: hasPlatform, needs: 'git', none }))?.cluster;
}

export const addGitKey: Command = async (services, call) => {
  if (call.by === 'program') call.args.allow('cluster', 'key', 'keyFile', 'confirmed').confirmed(ADDING_A_KEY);
  const cluster = await findGitCluster(services, call, 'To which cluster do you want to add a git key?');
  if (cluster === undefined) return undefined;
  const core = await services.operator.get();
  const key = await (call.by === 'program'
    ? readKeyArgument(core, call.args)
    : askForKey(core, core.git.keysOf(cluster.id) ?? []));
  if (key === undefined) return undefined;
  const added = await withProgress('Adding the key', ({ signal }) => core.git.addKey(cluster.id, key, signal));
  if (call.by === 'program') return { fingerprint: key.fingerprint, ...added };
  void offerHostKey(`The key can push to ${cluster.name}. ${GIT_KEY_POWER}`, added.knownHosts);
  return undefined;
};

/** The key's owner needs them to verify the cluster. */
async function offerHostKey(message: string, knownHosts: readonly string[]): Promise<void> {
  const button = 'Copy Lines for known_hosts';
  if ((await showInfo(message, button)) === button) await vscode.env.clipboard.writeText(`${knownHosts.join('\n')}\n`);
}

export const removeGitKey: Command = async (services, call) => {
  if (call.by === 'program') call.args.allow('cluster', 'fingerprint');
  const cluster = await findGitCluster(services, call, 'From which cluster do you want to remove a git key?');
  if (cluster === undefined) return undefined;
  const { git } = await services.operator.get();
  let fingerprint = call.by === 'program' ? call.args.string('fingerprint') : call.target?.gitKey;
  if (fingerprint === undefined) {
    const keys = await withProgress('Reading the git keys', ({ signal }) => git.listKeys(cluster.id, signal));
    if (keys.length === 0) {
      tell(call, `${cluster.name} has no git keys.`);
      return undefined;
    }
    const items = keys.map((key) => ({ label: keyName(key), description: key.fingerprint }));
    fingerprint = (await choose(items, { title: 'Which git key do you want to remove?' }))?.description;
  }
  const chosen = fingerprint;
  if (chosen === undefined) return undefined;
  const known = git.keysOf(cluster.id)?.find((key) => key.fingerprint === chosen);
  const question = `Remove the git key ${known === undefined ? chosen : keyName(known)}?`;
  const detail = `It can no longer push to ${cluster.name}. What it has deployed keeps running.`;
  if (call.by === 'user' && !(await confirm(question, detail, 'Remove Key'))) return undefined;
  const keys = await withProgress('Removing the key', ({ signal }) => git.removeKey(cluster.id, chosen, signal));
  tell(call, `Removed the key from ${cluster.name}.`);
  return { keys };
};
