import { ClusterError } from '../../../core/model/errors';
import { describeLogin } from '../../../core/model/machines/serverLogin';
import type { ConfiguredHost } from '../../../core/ports/servers';
import { readConfig, type ConfigLine } from './readConfig';
import { resolveRoute } from './resolveRoute';
import type { SshUser } from './sshUser';

/** Each one is resolved against the whole configuration. Further hosts can be typed. */
const MAX_LISTED = 500;

/** The names after `Host` that are no patterns. @throws ClusterError invalidInput if the configuration can't be read */
export async function listHosts(user: SshUser): Promise<ConfiguredHost[]> {
  const config = await readConfig(user);
  return [...new Set(namesIn(config))].slice(0, MAX_LISTED).map((name) => {
    try {
      const { hop, jumps } = resolveRoute(config, { host: name }, user);
      return { name, place: describeLogin({ ...hop, jumps: jumps.map((jump) => jump.hop) }) };
    } catch (error) {
      if (!ClusterError.is(error)) throw error;
      return { name, problem: error.message };
    }
  });
}

const namesIn = (lines: readonly ConfigLine[]): string[] =>
  lines.flatMap(({ keyword, words, included = [] }) =>
    keyword === 'host' ? words.filter((word) => !/^$|^!|[*?]/.test(word)) : included.flatMap(namesIn),
  );
