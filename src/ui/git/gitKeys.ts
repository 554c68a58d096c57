import * as vscode from 'vscode';
import { hasPlatform } from '../../core/model/apps';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { Command, Services } from '../calls/services';
import { choose, confirm, showInfo, tell } from '../dialogs';
import { withProgress } from '../progress';
import { resolveTarget, type Call } from '../target';
import { GIT_KEY_POWER, keyName } from '../words';
import { askForKey, readKeyArgument } from './askForKey';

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
