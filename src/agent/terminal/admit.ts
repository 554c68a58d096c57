/** Decides whether a key may run a command. Every command passes here, and gets only the apps that its key reaches. */
import { isWildcard, parentOf } from '../../core/model/apps/wildcards';
import { localHost } from '../../core/model/cluster/names';
import { joinNames } from '../../core/model/format';
import type { GitKey } from '../../protocol/git';
import { appsOfSite } from '../apps/releases/keptPlans';
import type { State } from '../cluster/state';
import { AgentError } from '../errors';
import { beyondLimit, findKey, reaches, requireReach } from '../git/currentKey';
import { namesOfApp } from '../router/installed';
import { suggest } from './parse';
import type { CommandName, TerminalRequest } from './request';

/** These touch only the app that they name. Any other command, also a new one, needs a key for all apps of that app's site. */
const WITHIN_APP: readonly CommandName[] = [
  ...(['info', 'releases', 'logs', 'rollback', 'ps:scale', 'ps:restart', 'jobs:on', 'jobs:off'] as const),
  ...(['config:set', 'config:unset', 'config:export', 'run', 'console', 'pg:psql', 'pg:dump', 'pg:restore'] as const),
  ...(['domains:add', 'domains:remove', 'certs:add', 'certs:remove'] as const),
];

/** @throws AgentError */
export function findOperatorKey({ git }: State, fingerprint: string): GitKey {
  const key = findKey(git, fingerprint);
  if (key?.mayOperate === true) return key;
  throw new AgentError(
    'invalidInput',
    key === undefined
      ? 'Your key was removed from the cluster. Run Add Git Key in VS Code to add it again.'
      : `This key can only push, and may not operate apps. To allow that, right-click it under the cluster's Security row in VS Code, and choose Change Git Key Permission.`,
  );
}

/** The cluster as the key sees it, so that no list and no advice tells of other apps. */
export const seenBy = (key: GitKey, state: State): State => ({
  ...state,
  apps: state.apps.filter(({ name }) => reaches(key, name)),
  domains: state.domains.filter(({ app }) => reaches(key, app)),
});

export function findApp<T extends { readonly name: string }>(apps: readonly T[], given: string | undefined): T {
  const names = apps.map(({ name }) => name);
  const found = apps.find(({ name }) => name === given || (given === undefined && apps.length === 1));
  if (found !== undefined) return found;
  if (apps.length === 0)
    throw new AgentError('notFound', 'The cluster has no apps for this key. Run Deploy This Folder in VS Code.');
  throw new AgentError(
    'notFound',
    given === undefined
      ? `The cluster has several apps, so put -a APP right after the command's name. Its apps: ${joinNames(names)}.`
      : `There is no app named ${given}.${suggest(given, names)} Run "deis apps" to list them all.`,
  );
}

/** A name below or above another one can take that one's visitors from a wildcard, or share its cookies. */
function areNested(...domains: [string, string]): boolean {
  const [a = '', b = ''] = domains.map((domain) => `.${isWildcard(domain) ? parentOf(domain) : domain}`);
  return a.endsWith(b) || b.endsWith(a);
}

function requireFreeDomain(key: GitKey, state: State, domain: string): void {
  const others = state.apps.filter(({ name }) => !reaches(key, name));
  if (others.some(({ name }) => [localHost(name), ...namesOfApp(state, name)].some((each) => areNested(each, domain))))
    throw new AgentError(
      'invalidInput',
      `${domain} overlaps with a domain of an app that this key can't reach. Run Add Domain to App in VS Code.`,
    );
}

/** Returns the app that the command is for. @throws AgentError */
export function admit(state: State, request: Exclude<TerminalRequest, { command: 'apps' }>): State['apps'][number] {
  const key = findOperatorKey(state, request.fingerprint);
  if (request.app !== undefined) requireReach(key, request.app);
  const app = findApp(seenBy(key, state).apps, request.app);
  const touched = WITHIN_APP.includes(request.command) ? [] : appsOfSite(state, app.name);
  if (!touched.every((name) => reaches(key, name)))
    throw beyondLimit(key, `but ${request.command} changes all apps of the site`);
  if (request.command === 'domains:add' && !namesOfApp(state, app.name).includes(request.domain))
    requireFreeDomain(key, state, request.domain);
  return app;
}
