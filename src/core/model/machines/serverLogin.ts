import * as v from 'valibot';
import { SSH_PORT, MAX_PORT } from '../network';

export const MAX_JUMPS = 8;

/** These reach command lines, so they can't be options and have no character that a shell reads. */
export const HOST_PATTERN = /^[\w:][\w.:%-]{0,252}$/;
export const USER_PATTERN = /^\w[\w.@+-]{0,127}$/;

const hop = v.object({
  /** A name or an address, IPv6 without brackets. Behind a jump host, it is the jump host that resolves it. */
  host: v.pipe(v.string(), v.regex(HOST_PATTERN)),
  port: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(MAX_PORT)),
  user: v.pipe(v.string(), v.regex(USER_PATTERN)),
  /** Absolute paths of the user's keys, in the order in which they are tried. */
  keyFiles: v.array(v.string()),
  /** The path of the agent's socket, or `$NAME` for a variable that has it. Absent: no agent is asked. */
  agent: v.exactOptional(v.string()),
  /** A key of the SSH agent is tried only if it is also in `keyFiles`. */
  identitiesOnly: v.boolean(),
  /** The public key of the last login. It is tried first, because sshd allows only a few attempts. */
  acceptedKey: v.exactOptional(v.string()),
  /** The trusted host keys, as OpenSSH public key lines without comment. */
  hostKeys: v.array(v.string()),
});

/** How to log in to a server of the user. It has no secret, so it is stored in the journal. */
export const serverLoginSchema = v.object({
  ...hop.entries,
  /** What the user typed or picked: `web1`, `ada@203.0.113.7:2200`. */
  name: v.string(),
  /** The first one is reached from this computer. */
  jumps: v.pipe(v.array(hop), v.maxLength(MAX_JUMPS)),
});

/** One SSH login on the way to a server: a jump host, or the server itself. */
export type SshHop = v.InferOutput<typeof hop>;
export type ServerLogin = v.InferOutput<typeof serverLoginSchema>;

type SshDestination = Pick<SshHop, 'user' | 'host' | 'port'>;

/** `ada@example.com`, `ada@[2001:db8::1]:2200`. */
export function describeHop({ user, host, port }: SshDestination): string {
  if (port === SSH_PORT) return `${user}@${host}`;
  return `${user}@${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** `ada@10.0.0.2 through ada@example.com`. */
export function describeLogin(login: SshDestination & { readonly jumps: readonly SshDestination[] }): string {
  const { jumps } = login;
  return `${describeHop(login)}${jumps.length === 0 ? '' : ` through ${jumps.map(describeHop).join(', ')}`}`;
}
