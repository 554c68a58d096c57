import type { Duplex } from 'node:stream';
import type { AuthContext, Connection, ServerChannel, ServerConfig } from 'ssh2';
import ssh2 from 'ssh2';
import { GO_SSH_ALGORITHMS } from '../../go/goSshAlgorithms';
import { serveSsh } from '../sshd/serveSsh';
import { DeferredStream } from '../sshd/deferredStream';
import type { EtcdAccess } from '../deis/etcdAccess';
import { ownerOf, type Pusher } from './builderKeys';
import { hideSignatures } from './hideSignatures';
import { reportIfUnexpected } from '../../unexpected';

export interface Command {
  /** `git-receive-pack '/app.git'` */
  readonly line: string;
  readonly pusher: Pusher;
  readonly channel: ServerChannel;
}

interface Parts {
  readonly etcd: EtcdAccess;
  readonly hostKeys: string[];
  /** Of the node: without it nothing is said. */
  readonly power: AbortSignal;
  /** Resolves with the exit code; undefined for a command that is none of the builder's. */
  run(command: Command): Promise<number> | undefined;
}

/** Those of Go's SSH library in 2015 that clients of today still take. */
const ALGORITHMS: NonNullable<ServerConfig['algorithms']> = {
  ...GO_SSH_ALGORITHMS,
  serverHostKey: ['ecdsa-sha2-nistp256', 'ssh-rsa'],
  hmac: ['hmac-sha2-256', 'hmac-sha1'],
};

/** ssh2 sends keep-alives unless told otherwise; Go's server sends none. */
const NEVER_MS = 2_000_000_000;

/** The builder's SSH server: keys of the platform's users, and git's commands only. */
export function createGitServer(parts: Parts): { accept(stream: Duplex): void; dispose(): void } {
  const streams = new Set<Duplex>();
  const settings: ServerConfig & { keepaliveInterval: number } = {
    hostKeys: parts.hostKeys,
    ident: 'Go',
    algorithms: ALGORITHMS,
    keepaliveInterval: NEVER_MS,
  };
  const server = new ssh2.Server(settings, (connection) => welcome(parts, connection));
  return {
    accept(stream) {
      const own = new DeferredStream(stream, '127.0.0.1');
      streams.add(own);
      own.once('close', () => streams.delete(own)).on('error', () => own.destroy());
      serveSsh(server, own);
    },
    dispose() {
      for (const stream of streams) stream.destroy();
      server.removeAllListeners();
    },
  };
}

function welcome(parts: Parts, connection: Connection): void {
  let pusher: Pusher | undefined;
  hideSignatures(connection);
  connection
    .on('authentication', (context) => {
      const owner = context.method === 'publickey' ? authenticate(parts.etcd, context) : undefined;
      pusher = owner;
      if (owner === undefined) context.reject(['publickey']);
      else context.accept();
    })
    .on('session', (accept) => {
      const session = accept();
      session
        .on('env', (acceptEnv) => answer(acceptEnv))
        .on('pty', (_accept, reject) => answer(reject))
        .on('shell', (_accept, reject) => answer(reject))
        .on('exec', (acceptExec, reject, { command }) => {
          if (pusher === undefined) reject();
          else execute(parts, { line: command, pusher }, { accept: acceptExec, reject });
        });
    })
    .on('error', reportIfUnexpected); // A client that went away in mid-packet.
}

/** ssh2 gives nothing to call when the client wants no answer. */
const answer = (reply: (() => unknown) | undefined): void => void reply?.();

/** It knows signatures with SHA-1 only: an RSA key needs `PubkeyAcceptedAlgorithms +ssh-rsa` in clients of today. */
function authenticate(etcd: EtcdAccess, context: Extract<AuthContext, { method: 'publickey' }>): Pusher | undefined {
  const { key, signature, blob, hashAlgo } = context;
  const owner = ownerOf(etcd, key.algo, key.data);
  if (owner === undefined || (key.algo === 'ssh-rsa' && hashAlgo !== undefined)) return undefined;
  if (signature === undefined || blob === undefined) return owner; // The client asks whether this key would do.
  const parsed = ssh2.utils.parseKey(`${key.algo} ${key.data.toString('base64')}`);
  return !(parsed instanceof Error) && parsed.verify(blob, signature, hashAlgo) ? owner : undefined;
}

function execute(
  parts: Parts,
  command: Omit<Command, 'channel'>,
  { accept, reject }: { readonly accept: () => ServerChannel; readonly reject: () => unknown },
): void {
  if (!/^(?:git-receive-pack|git-upload-pack|ping)(?:\s|$)/.test(command.line)) {
    reject();
    return;
  }
  const channel = accept();
  channel.on('error', () => undefined);
  const finish = (code: number): void => {
    if (!channel.writable || parts.power.aborted) return;
    channel.exit(code);
    channel.end();
  };
  (parts.run({ ...command, channel }) ?? Promise.resolve(1)).then(finish, (error: unknown) => {
    reportIfUnexpected(error);
    channel.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
    finish(1);
  });
}
