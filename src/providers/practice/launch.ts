import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { open, readFile } from 'node:fs/promises';
import path from 'node:path';
import type { ProcessFacts } from '../../../practice/src/protocol';
import { abortReason } from '../../adapters/net/abort';
import { ClusterError } from '../../core/model/errors';
import { findProcess } from './processFile';

/** Interval for reading the process's file, in real milliseconds. */
const POLL_MS = 20;

export const logFileOf = (stateFolder: string): string => path.join(stateFolder, 'stderr.log');

export interface LaunchOptions {
  /** `dist/practice/main.mjs`. */
  readonly main: string;
  readonly stateFolder: string;
  readonly token: string;
  readonly speed: number | 'max';
  readonly catalogue: string;
}

/**
 * Starts the practice process and waits until it is ready. It is detached and writes its output to files, because it outlives
 * the window that started it. It ends by itself when no window is attached.
 */
export async function launch(options: LaunchOptions, signal: AbortSignal): Promise<ProcessFacts> {
  const output = await open(path.join(options.stateFolder, 'stdout.log'), 'w', 0o600);
  const errors = await open(logFileOf(options.stateFolder), 'w', 0o600);
  let child: ChildProcess;
  try {
    // The editor's own runtime, because users may not have Node installed.
    child = spawn(process.execPath, argumentsOf(options), {
      cwd: options.stateFolder,
      detached: true,
      windowsHide: true,
      stdio: ['ignore', output.fd, errors.fd],
      env: { ...environment(), ELECTRON_RUN_AS_NODE: '1', DEIS_PRACTICE_TOKEN: options.token },
    });
  } finally {
    await output.close();
    await errors.close();
  }
  child.unref();
  const ended = once(child, 'exit').then(
    () => undefined,
    () => undefined,
  );
  return await waitForFile(child, { stateFolder: options.stateFolder, ended, signal });
}

interface Wait {
  readonly stateFolder: string;
  readonly ended: Promise<undefined>;
  readonly signal: AbortSignal;
}

async function waitForFile(child: ChildProcess, { stateFolder, ended, signal }: Wait): Promise<ProcessFacts> {
  let hasEnded = child.pid === undefined;
  void ended.then(() => (hasEnded = true));
  for (;;) {
    const facts = await findProcess(stateFolder);
    if (facts !== undefined && facts.pid === child.pid) {
      return facts;
    }
    if (hasEnded || child.exitCode !== null) {
      throw await cannotStart(stateFolder);
    }
    if (signal.aborted) {
      child.kill(); // Only this call knows the process, and it has not started yet.
      throw abortReason(signal);
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

async function cannotStart(stateFolder: string): Promise<ClusterError> {
  const text = await readFile(logFileOf(stateFolder), 'utf8').catch(() => '');
  return new ClusterError(`The practice cloud did not start: ${lastError(text) ?? 'no error message'}.`, {
    code: 'practiceUnavailable',
  });
}

function argumentsOf({ main, stateFolder, speed, catalogue }: LaunchOptions): string[] {
  return [main, '--state', stateFolder, '--speed', String(speed), '--catalogue', catalogue, '--until-unused'];
}

/** The environment without variables of the editor and without those that would load other code. */
function environment(): NodeJS.ProcessEnv {
  const isForeign = (name: string): boolean => /^(VSCODE|ELECTRON)_|^NODE_OPTIONS$/i.test(name);
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !isForeign(name)));
}

/** `Error: …`, `TypeError [ERR_X]: …`: the first line of an uncaught error in Node. */
const UNCAUGHT = /^[\w$]*(?:Error|Exception)[\w [\]]*: (?<message>.+)/;
/** Other lines of an uncaught error: the source line, the stack, the error's properties, and Node's version at the end. */
const DETAILS = /^(?:\s|node:|\w+:\/\/|[{}^]|Node\.js v\d)/;
const MAX_LENGTH = 300;

/** Finds the line of the output that says why a process ended. Undefined if there is no output. */
export function lastError(text: string): string | undefined {
  const lines = text.split(/\r?\n/).filter((line) => line.trim() !== '');
  const uncaught = lines.map((line) => UNCAUGHT.exec(line)?.groups?.['message']).filter((line) => line !== undefined);
  const line = uncaught.at(-1) ?? lines.filter((each) => !DETAILS.test(each)).at(-1) ?? lines.at(-1);
  return line?.trim().slice(0, MAX_LENGTH).replace(/\.$/, '');
}
