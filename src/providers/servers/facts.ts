import { commandFailed } from '../../core/model/errors';
import type { ServerLogin } from '../../core/model/machines/serverLogin';
import { splitLines } from '../../core/parse/lines';
import type { NodeConnection } from '../../core/ports/nodeConnection';
import type { ServerSoftware } from '../../core/ports/servers';
import probe from './probe.sh';

export interface Card {
  readonly address: string;
  readonly name: string;
  readonly mtu: number;
  /** It has the default route. */
  readonly isOuter: boolean;
  readonly isWireGuard: boolean;
}

/** What `probe.sh` has found. */
export interface Facts {
  /** Without root's rights, the facts on ports, Docker and the firewall are incomplete. */
  readonly isRoot: boolean;
  /** How far its clock is ahead of this computer's, at least. */
  readonly aheadSeconds: number;
  readonly cards: readonly Card[];
  /** The lines of one kind. */
  all(kind: string): readonly string[];
  /** Empty if there is none. */
  one(kind: string): string;
}

const MAX_LINE = 200;
const PROBE_MS = 60_000;

export const asRoot = ({ user }: ServerLogin): string[] => (user === 'root' ? [] : ['sudo', '-n']);

/** `askedAt` and `answeredAt` enclose the moment at which the server read its clock. */
export function parseFacts(output: string, askedAt: number, answeredAt: number): Facts {
  // A login's own scripts may print lines too.
  const lines = splitLines(output).map((line) => /^deis:(\w+) (.*)$/.exec(line.slice(0, MAX_LINE)) ?? []);
  const all = (kind: string): string[] => lines.flatMap(([, name, text = '']) => (name === kind ? text.trim() : []));
  const one = (kind: string): string => all(kind)[0] ?? '';
  const time = Number(one('time')) * 1000;
  const cards = all('address').flatMap((line): Card[] => {
    const [, address, name = '', mtu] = /^(\d+\.\d+\.\d+\.\d+) (\S+) (\d+)$/.exec(line) ?? [];
    const roles = { isOuter: all('gateway').includes(name), isWireGuard: all('wireguard').includes(name) };
    return address === undefined ? [] : [{ address, name, mtu: Number(mtu), ...roles }];
  });
  const aheadSeconds = Math.trunc((time - Math.min(Math.max(time, askedAt), answeredAt)) / 1000);
  return { isRoot: one('uid') === '0', aheadSeconds, cards, all, one };
}

/** Asks as root, and else as the user: the other problems of a server without sudo are listed too. */
export async function readFacts(
  node: NodeConnection,
  login: ServerLogin,
  { units, dataFolders }: ServerSoftware,
  signal: AbortSignal,
): Promise<Facts> {
  for (const prefix of [asRoot(login), []]) {
    const askedAt = Date.now();
    const command = [...prefix, 'sh', '-s', '--', ...units, ...dataFolders];
    const { stdout } = await node.exec(command, { stdin: probe, signal, timeoutMs: PROBE_MS });
    const facts = parseFacts(stdout, askedAt, Date.now());
    if (facts.one('complete') !== '') return facts;
  }
  throw commandFailed(
    'This user cannot run shell scripts on the server. Use a Debian 13 server, and a user with a shell.',
  );
}
