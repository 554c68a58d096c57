import type { AddedKey } from '../../core/git/gitOperations';
import { hasPlatform } from '../../core/model/cluster/apps';
import { invalidInput } from '../../core/model/errors';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import type { Command, Services } from '../calls/services';
import { choose, confirm, tell } from '../dialogs';
import { withProgress } from '../progress';
import { resolveTarget, type Call } from '../target';
import { GIT_KEY_POWER, keyName } from '../words';
import { askForKey, readKeyArgument } from './askForKey';
import { copyOfAlias, describeReach, findRight, type Right } from './keyRight';
import { offerCopies } from './offerCopies';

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
  if (call.by === 'apiCaller')
    call.args.allow('cluster', 'key', 'keyFile', 'mayOperate', 'apps', 'confirmed').confirmed(ADDING_A_KEY);
  const cluster = await findGitCluster(services, call, 'To which cluster do you want to add a git key?');
  if (cluster === undefined) return undefined;
  const core = await services.operator.get();
  const key = await (call.by === 'apiCaller'
    ? readKeyArgument(core, call.args)
    : askForKey(core, core.git.keysOf(cluster.id) ?? []));
  if (key === undefined) return undefined;
  const right = await findRight(core, cluster, call, key);
  if (right === undefined) return undefined;
  const added = await withProgress('Adding the key', ({ signal }) =>
    core.git.addKey(cluster.id, { ...key, mayOperate: right.mayOperate, apps: right.apps }, signal),
  );
  if (call.by === 'apiCaller') return { fingerprint: key.fingerprint, ...added };
  const power = right.apps ? '' : ` ${GIT_KEY_POWER}`;
  void offerHostKey(`The key can push to ${describeReach(cluster, right)}.${power}${right.note}`, added, right);
  return undefined;
};

/** The key's owner needs them to verify the cluster. */
async function offerHostKey(message: string, { knownHosts, alias }: AddedKey, { mayOperate }: Right): Promise<void> {
  const lines = { 'Copy Lines for known_hosts': `${knownHosts.join('\n')}\n` };
  await offerCopies(message, { ...lines, ...(mayOperate === true && copyOfAlias(alias)) });
}

/** Undefined: the user cancelled, or there is no key. */
async function findFingerprint(
  { git }: Operator,
  cluster: ClusterSnapshot,
  call: Call,
  title: string,
): Promise<string | undefined> {
  const given = call.by === 'apiCaller' ? call.args.string('fingerprint') : call.target?.gitKey;
  if (given !== undefined) return given;
  const keys = await withProgress('Reading the git keys', ({ signal }) => git.listKeys(cluster.id, signal));
  if (keys.length === 0) {
    tell(call, `${cluster.name} has no git keys.`);
    return undefined;
  }
  const items = keys.map((key) => ({ label: keyName(key), description: key.fingerprint }));
  return (await choose(items, { title }))?.description;
}

export const changeGitKeyRight: Command = async (services, call) => {
  if (call.by === 'apiCaller') {
    call.args.allow('cluster', 'fingerprint', 'mayOperate', 'apps');
    if (!call.args.has('mayOperate') && !call.args.has('apps'))
      throw invalidInput('Pass "mayOperate", "apps" or both.');
  }
  const cluster = await findGitCluster(services, call, 'On which cluster do you want to change a git key?');
  if (cluster === undefined) return undefined;
  const core = await services.operator.get();
  const { git } = core;
  const fingerprint = await findFingerprint(core, cluster, call, 'Which git key do you want to change?');
  if (fingerprint === undefined) return undefined;
  const right = await findRight(core, cluster, call, { fingerprint });
  if (right === undefined) return undefined;
  const { mayOperate = false, note } = right;
  const keys = await withProgress('Changing the key', ({ signal }) =>
    git.setRight(cluster.id, fingerprint, right.mayOperate, signal, right.apps),
  );
  if (call.by === 'apiCaller') return { keys };
  // A limit that this window had not seen yet has stayed.
  const { apps } = keys.find((key) => key.fingerprint === fingerprint) ?? right;
  const reach = describeReach(cluster, { apps });
  if (!mayOperate) {
    tell(call, `The key can only push${apps ? '' : ','} to ${reach}.`);
    return undefined;
  }
  const alias = await withProgress('Finding the address', ({ signal }) => git.readAlias(cluster.id, signal));
  void offerCopies(`The key can push to ${reach}.${note}`, copyOfAlias(alias));
  return undefined;
};

export const removeGitKey: Command = async (services, call) => {
  if (call.by === 'apiCaller') call.args.allow('cluster', 'fingerprint');
  const cluster = await findGitCluster(services, call, 'From which cluster do you want to remove a git key?');
  if (cluster === undefined) return undefined;
  const core = await services.operator.get();
  const { git } = core;
  const chosen = await findFingerprint(core, cluster, call, 'Which git key do you want to remove?');
  if (chosen === undefined) return undefined;
  const known = git.keysOf(cluster.id)?.find((key) => key.fingerprint === chosen);
  const question = `Remove the git key ${known === undefined ? chosen : keyName(known)}?`;
  const detail = `It can no longer push to ${cluster.name}, and its open commands end. What it has deployed keeps running.`;
  if (call.by === 'user' && !(await confirm(question, detail, 'Remove Key'))) return undefined;
  const keys = await withProgress('Removing the key', ({ signal }) => git.removeKey(cluster.id, chosen, signal));
  tell(call, `Removed the key from ${cluster.name}.`);
  return { keys };
};
