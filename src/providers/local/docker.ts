import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import * as v from 'valibot';
import { ClusterError, hasCode } from '../../core/model/errors';

/** Starting or stopping a node takes seconds. An engine that hangs must not hang its callers. */
const TIMEOUT_MS = 120_000;
const MAX_OUTPUT_LINES = 10_000;
const ERROR_LINES = 8;

export interface DockerCall {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number;
  /** Given as a tar archive on the standard input, by name. */
  readonly files?: Readonly<Record<string, string>>;
  /** For `--env NAME`, which keeps a value off the command line. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly onLine?: ((line: string) => void) | undefined;
}

/**
 * Runs the user's `docker`, and resolves with the lines that it printed. Rejects with cloudUnavailable if Docker can't be used,
 * and with cloudRefused if it refuses the command.
 */
export type Docker = (args: readonly string[], call?: DockerCall) => Promise<string[]>;

/** The command line, because it knows the user's contexts and Docker Desktop's sockets. */
export const createDocker =
  (environment?: NodeJS.ProcessEnv): Docker =>
  async (args, call = {}) => {
    const { signal, timeoutMs = TIMEOUT_MS, files, onLine } = call;
    const input = files === undefined ? '' : await archive(files);
    signal?.throwIfAborted();
    // DOCKER_DEFAULT_PLATFORM would make emulated nodes, in which Docker does not run.
    const env = {
      ...(environment ?? withUsualFolders(process.env)),
      ...call.environment,
      DOCKER_DEFAULT_PLATFORM: undefined,
    };
    const child = spawn('docker', args, { env, windowsHide: true, ...(signal && { signal }) });
    child.stdin.on('error', () => undefined).end(input); // docker may end before it has read all.
    const output = collect(child.stdout, MAX_OUTPUT_LINES, onLine);
    const errors = collect(child.stderr, ERROR_LINES, onLine);
    const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs);
    try {
      await once(child, 'close');
    } catch (error) {
      signal?.throwIfAborted();
      throw hasCode(error, 'ENOENT', 'EACCES') ? unusable(NOT_INSTALLED) : error;
    } finally {
      clearTimeout(timer);
    }
    if (child.exitCode === 0) return output;
    if (child.killed)
      throw unusable(`Docker did not answer within ${timeoutMs / 1000} seconds. Restart Docker, then try again.`);
    // In WSL, Docker Desktop's placeholder explains itself on stdout. What a container prints there may be a secret.
    const [command = ''] = args;
    const said = errors.length > 0 || ['run', 'exec'].includes(command) ? errors : output.slice(-ERROR_LINES);
    throw failure(command, said.join('\n') || `exit code ${String(child.exitCode)}`);
  };

/** VS Code may have started without the PATH of the user's shell, or before Docker was installed. */
export function withUsualFolders(env: NodeJS.ProcessEnv, platform = process.platform): NodeJS.ProcessEnv {
  const name = Object.keys(env).find((key) => key.toUpperCase() === 'PATH') ?? 'PATH';
  const add = (delimiter: string, folders: string[]) => ({
    ...env,
    [name]: [env[name], ...folders].filter(Boolean).join(delimiter),
  });
  if (platform === 'win32') {
    const forAll = `${env['ProgramFiles'] ?? 'C:\\Program Files'}\\Docker\\Docker`;
    const forUser = env['LOCALAPPDATA'] === undefined ? [] : [`${env['LOCALAPPDATA']}\\Programs\\DockerDesktop`];
    return add(
      ';',
      [forAll, ...forUser].map((folder) => `${folder}\\resources\\bin`),
    );
  }
  if (platform !== 'darwin') return env;
  const own = ['.docker', '.orbstack', '.rd'].map((folder) => `${env['HOME'] ?? ''}/${folder}/bin`);
  return add(':', [...own, '/usr/local/bin', '/opt/homebrew/bin', '/Applications/Docker.app/Contents/Resources/bin']);
}

const NOT_INSTALLED =
  'Docker was not found on this computer. Install Docker Desktop or Docker Engine from docs.docker.com/get-docker, then restart VS Code. ' +
  'If it is installed, start VS Code from a terminal that has docker on its PATH. The Flatpak of VS Code does not see it.';

export const unusable = (message: string): ClusterError => new ClusterError(message, { code: 'cloudUnavailable' });

function failure(command: string, said: string): ClusterError {
  // A failed build shows the output of its steps, which may have the same words.
  const first = command === 'build' ? '' : said;
  if (/permission denied while trying to connect/i.test(first)) {
    return unusable(
      'Your user does not have permission to use Docker. Run "sudo usermod -aG docker $USER", then log out and in again.',
    );
  }
  if (/cannot connect to the docker daemon|error during connect|failed to connect to the docker API/i.test(first)) {
    return unusable('Docker is not running. Start Docker Desktop or the Docker service, then try again.');
  }
  if (/could not be found in this WSL/i.test(first)) {
    return unusable(
      'Docker is not available in this WSL distro. Start Docker Desktop, and turn on the WSL integration in its settings.',
    );
  }
  return new ClusterError(`docker ${command} failed: ${said}`, { code: 'cloudRefused', output: said });
}

/** For commands that succeed if the thing is gone, or is in the wanted state already. */
export const ignoring =
  (words: RegExp) =>
  (error: unknown): string[] => {
    if (ClusterError.is(error, 'cloudRefused') && words.test(error.facts.output ?? '')) return [];
    throw error;
  };

/** A `--format` that prints one line of JSON for each thing. `fields` has expressions of Go's templates. */
export const asJson = (fields: Readonly<Record<string, string>>): string =>
  `--format={${Object.entries(fields)
    .map(([name, expression]) => ` "${name}": {{json (${expression})}} `)
    .join(',')}}`;

export function parseLine<S extends v.GenericSchema>(schema: S, line: string | undefined): v.InferOutput<S> {
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), schema), line);
  if (parsed.success) return parsed.output;
  throw new ClusterError(
    `Docker returned unexpected output: ${line?.slice(0, 200) ?? 'nothing'}. Update Docker, then try again.`,
    {
      code: 'badReply',
    },
  );
}

function collect(stream: NodeJS.ReadableStream, limit: number, onLine?: (line: string) => void): string[] {
  const lines: string[] = [];
  createInterface({ input: stream }).on('line', (line) => {
    if (line.trim() === '') return;
    onLine?.(line);
    if (lines.push(line) > limit) lines.shift();
  });
  return lines;
}

async function archive(files: Readonly<Record<string, string>>): Promise<Buffer> {
  const tar = pack();
  for (const [name, text] of Object.entries(files)) tar.entry({ name }, text);
  tar.finalize();
  return await buffer(tar);
}
