import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import ssh2 from 'ssh2';

export interface GitServer {
  readonly port: number;
  /** An OpenSSH public key line. */
  readonly hostKey: string;
  /** The types of the user keys that were shown. */
  readonly userKeys: readonly string[];
  close(): Promise<void>;
}

/** An SSH server on this computer that receives pushes into one bare repository, whatever name is asked for. */
export async function startGitServer(repository: string): Promise<GitServer> {
  const key = ssh2.utils.generateKeyPairSync('ecdsa', { bits: 256 });
  const userKeys: string[] = [];
  const server = new ssh2.Server({ hostKeys: [key.private] }, (client) => {
    client.on('error', () => undefined);
    client.on('authentication', (context) => {
      if (context.method !== 'publickey') {
        context.reject(['publickey']);
        return;
      }
      userKeys.push(context.key.algo);
      context.accept();
    });
    client.on('session', (accept) => {
      accept().on('exec', (acceptExec) => {
        const channel = acceptExec();
        const git = spawn('git-receive-pack', [repository]);
        channel.pipe(git.stdin);
        git.stdout.pipe(channel, { end: false });
        git.stderr.pipe(channel.stderr, { end: false });
        git.on('close', (code) => {
          channel.exit(code ?? 1);
          channel.end();
        });
      });
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    hostKey: key.public,
    userKeys,
    close: () => new Promise((resolve) => server.close(() => resolve())),
  };
}
