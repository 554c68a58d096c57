/** The sshd of a node that has just returned may still know a removed key. So each request is checked against the current records. */
import { joinNames } from '../../core/model/format';
import type { GitKey } from '../../protocol/git';
import type { Agent } from '../apps/agent';
import { keysOf, type GitRecord } from '../cluster/gitRecord';
import { readState, type State } from '../cluster/state';
import { patiently } from '../docker/api';
import { AgentError } from '../errors';
import type { Stream } from '../stream';

/** Waits out an election, unless too few nodes are reachable to hold one. */
export async function readCurrentState({ view, peers }: Agent, stream: Stream): Promise<State> {
  if (!view.hasQuorum && peers.hasAskedAll && 2 * peers.living.length <= view.known.members.length) {
    const reached = `This node reaches ${peers.living.length} of ${view.known.members.length} nodes`;
    throw new AgentError(
      'noQuorum',
      `${reached}, which is not a majority, so it has no quorum and can't check your key. Power on the others, or try another node.`,
    );
  }
  const notice = setTimeout(() => stream.send({ event: 'step', step: 'upload', text: 'Waiting for a leader' }), 2_000);
  return await patiently(() => readState(5_000), stream.signal).finally(() => clearTimeout(notice));
}

export const findKey = (git: GitRecord | undefined, fingerprint: string): GitKey | undefined =>
  keysOf(git).find((key) => key.fingerprint === fingerprint);

export const reaches = ({ apps }: GitKey, app: string): boolean => apps?.includes(app) ?? true;

export const beyondLimit = ({ apps = [] }: GitKey, cause: string): AgentError =>
  new AgentError(
    'invalidInput',
    `This key is limited to ${joinNames(apps)}, ${cause}. To change its apps, right-click it under the cluster's Security row in VS Code, and choose Change Git Key Permission.`,
  );

/** The refusal does not tell whether that app exists. @throws AgentError invalidInput */
export function requireReach(key: GitKey, app: string): void {
  if (!reaches(key, app)) throw beyondLimit(key, `so it can't reach ${app}`);
}

/** For releases and the app's log. */
export const nameOfKey = ({ comment, fingerprint }: GitKey): string => `git key ${comment || fingerprint}`;
