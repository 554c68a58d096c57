import { ClusterError } from '../model/errors';
import type { ServerLogins } from '../ports/serverLogins';
import type { Member, Servers, ServerSoftware } from '../ports/servers';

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
