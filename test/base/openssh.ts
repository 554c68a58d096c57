import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { commandLine } from '../../src/adapters/ssh/quote';
import { ClusterError } from '../../src/core/model/errors';
import type {
  ExecOptions,
  ExecResult,
  HttpReply,
  NodeConnection,
  NodeEndpoint,
  NodeGateway,
} from '../../src/core/ports/nodeConnection';
import { stage } from './stage';

/** ssh's own exit code for everything that is not the command's. */
const NO_LOGIN = 255;

/** OpenSSH's client, trusting the host keys that the product would trust and no other. */
export const openSsh: NodeGateway = {
  async connect(endpoint) {
    const ssh = clientFor(endpoint);
    await ssh(['true']);
    return {
      endpoint,
      hostKey: endpoint.trustedHostKeys[0] ?? '',
      isOpen: true,
      exec: (command, options) => ssh(command, options),
      request: ({ target, method, path: resource, body }) => {
        const place = 'port' in target ? [] : ['--unix-socket', target.socketPath];
        const origin = 'port' in target ? `http://127.0.0.1:${target.port}` : 'http://node';
        const content = body === undefined ? [] : ['-H', `Content-Type: ${body.contentType}`, '--data-binary', '@-'];
        const curl = [
          'curl',
          '-sS',
          '-i',
          '--max-time',
          '15',
          '-X',
          method,
          ...place,
          ...content,
          `${origin}${resource}`,
        ];
        return ssh(curl, { stdin: body?.text ?? '' }).then(parseReply);
      },
      openShell: () => Promise.reject(new Error('No test here needs a terminal.')),
      tunnel: () => Promise.reject(new Error('No test here needs a tunnel.')),
      onClose: () => ({ dispose: () => undefined }),
      dispose: () => undefined,
    } satisfies NodeConnection;
  },
  forget: () => undefined,
  dispose: () => undefined,
};

let clients = 0;

function clientFor({ name, address, trustedHostKeys, privateKey }: NodeEndpoint) {
  // Files of its own: another client's ssh may be reading them.
  const number = ++clients;
  const key = path.join(stage.folder, `${name}.${number}.key`);
  const known = path.join(stage.folder, `${name}.${number}.known`);
  writeFileSync(key, privateKey, { mode: 0o600 });
  writeFileSync(known, trustedHostKeys.map((line) => `${address} ${line}\n`).join(''));
  const options = [
    'StrictHostKeyChecking=yes',
    `UserKnownHostsFile=${known}`,
    'BatchMode=yes',
    'IdentitiesOnly=yes',
    'ConnectTimeout=10',
    // A node that reboots does not end its connections.
    'ServerAliveInterval=5',
    'ServerAliveCountMax=6',
  ];
  return async (
    command: readonly string[],
    { stdin = '', stdinStream, signal, onStdout }: ExecOptions = {},
  ): Promise<ExecResult> => {
    const child = spawn(
      'ssh',
      [...options.flatMap((option) => ['-o', option]), '-i', key, `core@${address}`, commandLine(command)],
      { signal },
    );
    child.stdin.on('error', () => undefined);
    if (stdinStream === undefined) child.stdin.end(stdin);
    else stdinStream.pipe(child.stdin);
    let stdout = '';
    child.stdout.setEncoding('utf8').on('data', (printed: string) => {
      stdout += printed;
      onStdout?.(printed);
    });
    const [stderr, [exitCode]] = await Promise.all([
      text(child.stderr),
      once(child, 'close') as Promise<[number | null]>,
    ]);
    if (exitCode === NO_LOGIN) {
      const code = /host key/i.test(stderr)
        ? 'hostKeyChanged'
        : stderr.includes('denied')
          ? 'sshAuthFailed'
          : 'sshUnreachable';
      throw new ClusterError(`${name}: ${stderr.trim()}`, { code });
    }
    return { exitCode, signal: null, stdout, stderr };
  };
}

function parseReply({ exitCode, stdout, stderr }: ExecResult): HttpReply {
  const status = /^HTTP\/[\d.]+ (\d+)/.exec(stdout)?.[1];
  if (exitCode !== 0 || status === undefined) {
    throw new ClusterError(stderr.trim(), { code: 'commandFailed' });
  }
  const end = stdout.indexOf('\r\n\r\n');
  const headers = stdout.slice(0, end).split('\r\n').slice(1);
  const pairs = headers.map(
    (line) => [line.slice(0, line.indexOf(':')).toLowerCase(), line.slice(line.indexOf(':') + 1).trim()] as const,
  );
  return { status: Number(status), headers: Object.fromEntries(pairs), body: stdout.slice(end + 4) };
}
