import * as v from 'valibot';
import { ClusterError, invalidInput } from '../../core/model/errors';
import type { ServerLogin } from '../../core/model/machines/serverLogin';
import { parseServerName, type NamedServer } from '../../core/model/machines/serverNames';
import type { Operator } from '../../core/operator';
import type { LoginAnswers } from '../../core/ports/servers';
import type { Purpose } from '../../core/servers/serverOperations';
import { anyObject, Arguments, parse } from '../arguments';
import { withProgress } from '../progress';
import { MAX_PORT } from '../../core/model/network';

/** Beside `servers` or `server`. */
export const LOGIN_ARGUMENTS = ['fingerprints', 'passphrase'];

const MAX_FINGERPRINTS = 100;

export interface GivenServers {
  readonly servers: readonly NamedServer[];
  readonly answers: LoginAnswers;
}

/** Reads servers from an API caller's arguments. Connects to nothing. */
export function readServers(args: Arguments, values: readonly unknown[]): GivenServers {
  const list = v.optional(v.pipe(v.array(v.unknown()), v.maxLength(MAX_FINGERPRINTS)), []);
  const given = args.readSecret('fingerprints', v.message(list, `a list of at most ${MAX_FINGERPRINTS} strings`));
  const passphrase = args.readSecret('passphrase', v.optional(v.string('a string')));
  return {
    servers: values.map(readNamed),
    answers: {
      fingerprints: given.map(readFingerprint),
      askPassphrase: (_, attempt) => Promise.resolve(attempt === 1 ? passphrase : undefined),
    },
  };
}

function readNamed(value: unknown): NamedServer {
  const describe = (): string => `A server must be a string or an object with "host", not ${JSON.stringify(value)}.`;
  const fields = typeof value === 'string' ? { host: value } : parse(anyObject(), value, describe);
  const args = new Arguments({ ...fields }).allow('host', 'user', 'port', 'keyFile', 'jump');
  parseServerName(args.string('host'));
  return {
    host: args.string('host'),
    ...(args.has('user') && { user: args.string('user') }),
    ...(args.has('port') && { port: args.integer('port', { min: 1, max: MAX_PORT, fallback: 0 }) }),
    ...(args.has('keyFile') && { keyFile: args.absolutePath('keyFile') }),
    ...(args.has('jump') && { jump: args.string('jump') }),
  };
}

/** Also takes a whole line of `ssh-keygen -l`. */
function readFingerprint(value: unknown): string {
  const [found] = /SHA256:[A-Za-z0-9+/]{43}(?![A-Za-z0-9+/])/.exec(typeof value === 'string' ? value : '') ?? [];
  if (found !== undefined) return found;
  throw invalidInput(`${JSON.stringify(value)} is not a fingerprint. Give it as ssh-keygen -l shows it: SHA256:…`);
}

/** Asks nothing. Rejects with the problems of all servers. */
export async function logInForApiCaller(
  operator: Operator,
  { servers, answers }: GivenServers,
  purpose: Purpose,
): Promise<readonly ServerLogin[]> {
  const { logins, problems } = await withProgress('Logging in', (context) =>
    operator.servers.logIn(servers, purpose, answers, context),
  );
  const [first] = problems;
  if (first === undefined) return logins;
  const code = problems.find((problem) => problem.code === 'hostKeyChanged')?.code ?? first.code;
  throw new ClusterError(problems.map(({ message }) => message).join(' '), { code });
}
