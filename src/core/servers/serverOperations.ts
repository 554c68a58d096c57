import type { ClusterSpec } from '../model/cluster/cluster';
import { ClusterError, invalidInput, type ErrorCode } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import type { OperationContext } from '../model/cluster/requests';
import type { ServerLogin } from '../model/machines/serverLogin';
import type { NamedServer } from '../model/machines/serverNames';
import type { Platform } from '../ports/platform';
import type { Provider } from '../ports/provider';
import type { LoginAnswers, Member, ServerLogins, ServerSoftware, Servers } from '../ports/servers';
import { serverNodes, serversOf } from './withServer';

/** What servers are chosen for: a new cluster with this platform, or one that exists. */
export type Purpose = Pick<ClusterSpec, 'platform'> & { readonly clusterId?: string };

export interface LoginProblem {
  /** Absent: a problem that the checks found on a server with a working login. */
  readonly server?: NamedServer;
  readonly code: ErrorCode;
  readonly message: string;
}

export interface TriedServers {
  /** One for each server, unless there are problems. */
  readonly logins: readonly ServerLogin[];
  readonly problems: readonly LoginProblem[];
}

/** Choosing servers of the user. Changes nothing, here or there. */
export type ServerOperations = ReturnType<typeof createServerOperations>;

interface Deps {
  openProvider(name: 'servers'): Promise<Provider>;
  platformOf(spec: Purpose): Platform;
}

export function createServerOperations(deps: Deps, journals: { get(id: string): Journal | undefined }) {
  return {
    listHosts: async () => await loginsOf(await deps.openProvider('servers')).listHosts(),
    /** The server of an interrupted Add or Replace Node. */
    arriving: (clusterId: string) => journals.get(clusterId)?.nodeChange?.arriving?.login,

    /** Lists what stays on the servers after they leave the cluster, because the user has started to use it. */
    async findKept(clusterId: string, node: string | undefined, signal: AbortSignal): Promise<string[]> {
      const journal = journals.get(clusterId);
      if (journal === undefined) return [];
      const provider = await deps.openProvider('servers');
      const [servers, software] = serversOf(provider, deps.platformOf(journal.spec).planning);
      const members = serverNodes(journal).filter(({ name }) => name === (node ?? name));
      return await findKept({ clusterId, logins: loginsOf(provider), servers, software }, members, signal);
    },

    async logIn(
      servers: readonly NamedServer[],
      purpose: Purpose,
      answers: LoginAnswers,
      context: OperationContext,
    ): Promise<TriedServers> {
      const provider = await deps.openProvider('servers');
      const journal = purpose.clusterId === undefined ? undefined : journals.get(purpose.clusterId);
      const members = serverNodes(journal ?? { nodes: [] }).map(({ login }) => login);
      const tried = await logInToEach(loginsOf(provider), servers, { ...answers, earlier: members }, context);
      const { logins, problems } = tried;
      if (problems.length === 0 || logins.length === 0) return tried;
      // No plan follows, so the problems of the other servers are listed now.
      context.report('Checking the other servers');
      const [checker, software] = serversOf(provider, deps.platformOf(purpose).planning);
      const { obstacles } = await checker.check({ logins, software }, context.signal);
      const found = obstacles.filter(({ isWarning }) => !isWarning);
      return {
        logins,
        problems: [...problems, ...found.map(({ message }) => ({ code: 'preflightFailed' as const, message }))],
      };
    },
  };
}

function loginsOf({ logins }: Provider): ServerLogins {
  if (logins === undefined) throw invalidInput('This provider does not use your own servers.');
  return logins;
}

/** One after the other, because each may ask a question. */
async function logInToEach(
  ssh: ServerLogins,
  servers: readonly NamedServer[],
  answers: LoginAnswers,
  context: OperationContext,
): Promise<TriedServers> {
  const logins: ServerLogin[] = [];
  const problems: LoginProblem[] = [];
  for (const [index, server] of servers.entries()) {
    context.report(server.host, index / servers.length);
    try {
      const earlier = [...(answers.earlier ?? []), ...logins];
      logins.push(await ssh.logIn(server, { ...answers, earlier }, context.signal));
    } catch (error) {
      context.signal.throwIfAborted();
      if (!ClusterError.is(error)) throw error;
      const message = error.facts.host === server.host ? error.message : `${server.host}: ${error.message}`;
      problems.push({ server, code: error.code, message });
    }
  }
  return { logins, problems };
}

/** The user waits for a dialog meanwhile. */
const LOGIN_MS = 15_000;
const UNKNOWN = 'The server could not be checked. Your own containers and their data stay in any case.';

interface Cluster {
  readonly clusterId: string;
  readonly logins: Pick<ServerLogins, 'connect'>;
  readonly servers: Servers;
  readonly software: ServerSoftware;
}

/** What leaving would keep on these servers. Each sentence appears once, with the servers that it is about. */
export async function findKept(
  { clusterId, logins, servers, software }: Cluster,
  members: readonly Member[],
  signal: AbortSignal,
): Promise<string[]> {
  const ask = async ({ login }: Member): Promise<string[]> => {
    const late = AbortSignal.timeout(LOGIN_MS);
    try {
      const node = await logins.connect(login, AbortSignal.any([signal, late]));
      const server = servers.open(node, { clusterId, login, software }, signal);
      return await server.readKept().finally(() => node.dispose());
    } catch (error) {
      signal.throwIfAborted();
      if (!late.aborted && !ClusterError.is(error)) throw error;
      return [UNKNOWN];
    }
  };
  const answers = await Promise.all(members.map(ask));
  return [...new Set(answers.flat())].map((sentence) => {
    const names = members.filter((_, index) => answers[index]?.includes(sentence)).map(({ login }) => login.name);
    return `${names.join(', ')}: ${sentence}`;
  });
}
