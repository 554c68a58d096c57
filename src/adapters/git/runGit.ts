import { spawn, type ChildProcess } from 'node:child_process';
import { StringDecoder } from 'node:string_decoder';
import { ClusterError, hasCode } from '../../core/model/errors';
import { unlessAborted } from '../net/abort';

/** For lists of files that are read as a whole. */
const MAX_OUTPUT = 32 * 1024 * 1024;
const MAX_ERROR = 64 * 1024;

export interface GitRun {
  /** The path of git, or its name if it is on the PATH. */
  readonly program: string;
  readonly folder: string;
  readonly signal: AbortSignal;
  /** Added to the environment of VS Code, without the variables that choose a repository. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly input?: string;
  /** Receives all output while git runs. */
  readonly write?: (text: string) => void;
}

export interface GitResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs the user's git. @throws ClusterError invalidInput if there is none */
export async function runGit(args: readonly string[], run: GitRun): Promise<GitResult> {
  const { program, folder, signal, environment, input, write } = run;
  signal.throwIfAborted();
  const child = spawn(program, args, {
    cwd: folder,
    env: { ...withoutGit(process.env), GIT_TERMINAL_PROMPT: '0', ...environment },
    windowsHide: true,
    // A group of its own, so that git and its ssh can be ended together.
    detached: process.platform !== 'win32',
  });
  const onAbort = (): void => stop(child);
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    const onText = (text: string): void => (signal.aborted ? undefined : write?.(text));
    const stdout = collect(child.stdout, MAX_OUTPUT, onText);
    const stderr = collect(child.stderr, MAX_ERROR, onText);
    child.stdin.on('error', () => undefined); // git may end before it has read all.
    child.stdin.end(input ?? '');
    const ended = new Promise<number>((resolve, reject) => {
      child.once('error', reject);
      child.once('close', (code) => resolve(code ?? 1));
    });
    const exitCode = await unlessAborted(ended, signal);
    return { exitCode, stdout: stdout(), stderr: stderr() };
  } catch (error) {
    if (hasCode(error, 'ENOENT')) {
      throw new ClusterError(
        'Git was not found on this computer. Install it from git-scm.com and restart VS Code, or deploy with a Dockerfile, which needs no git.',
        { code: 'invalidInput', cause: error },
      );
    }
    throw error;
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}

/** Ends git and the ssh that it has started. */
function stop(child: ChildProcess): void {
  if (child.pid === undefined) return; // It could not be started.
  if (process.platform === 'win32') {
    const taskkill = spawn('taskkill', ['/PID', String(child.pid), '/T', '/F'], { stdio: 'ignore', windowsHide: true });
    taskkill.once('error', () => child.kill());
    return;
  }
  try {
    process.kill(-child.pid);
  } catch {
    // It has just ended.
  }
}

/** VS Code may itself have been started by git, for example as its editor. */
function withoutGit(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const isKept = (name: string): boolean => !name.startsWith('GIT_') || /^GIT_(?:CONFIG|EXEC|TEMPLATE)/.test(name);
  return Object.fromEntries(Object.entries(environment).filter(([name]) => isKept(name)));
}

function collect(stream: NodeJS.ReadableStream, limit: number, write: (text: string) => void): () => string {
  const decoder = new StringDecoder('utf8');
  let text = '';
  stream.on('data', (chunk: Buffer) => {
    const piece = decoder.write(chunk);
    write(piece);
    text = (text + piece).slice(-limit);
  });
  return () => text + decoder.end();
}
