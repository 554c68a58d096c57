import { createRequire } from 'node:module';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { EngineOptions, EngineSettings } from '../../../src/core/ports/engine';
import type { CreateEngine, Operator } from '../../../src/core/operator';
import type { OperationContext } from '../../../src/core/model/cluster/requests';
import type { SecretStore } from '../../../src/core/ports/host';
import { onMessage } from '../../onMessage';
import { memorySecrets, newFolder, windowOptions } from '../adapters/window';
import { removeFolder } from '../removeFolder';

/** One user's computer: a storage folder and secrets that all of its windows share. The engine is the shipped bundle. */
export class Computer {
  readonly folder = newFolder();
  readonly secrets: SecretStore;
  readonly logged: string[] = [];
  readonly #windows: Operator[] = [];

  constructor(makeSecrets: (folder: string) => SecretStore = memorySecrets) {
    this.secrets = makeSecrets(this.folder);
  }

  async open(settings: Partial<EngineSettings> = {}, changes: Partial<EngineOptions> = {}): Promise<Operator> {
    const require = createRequire(import.meta.url);
    // The bundle's only export, whose type is the seam's.
    const { createEngine } = require(path.resolve('dist/engine.js')) as { createEngine: CreateEngine };
    const note = (level: string) => (message: string, error?: unknown) =>
      void this.logged.push(`${level} ${message}${error instanceof Error ? `: ${error.message}` : ''}`);
    const options = windowOptions(this.folder, this.secrets, changes);
    const operator = await createEngine({
      ...options,
      settings: () => ({ ...options.settings(), practiceSpeed: 'max', ...settings }),
      log: { debug: note('debug'), info: note('info'), warn: note('warn'), error: note('error') },
    });
    this.#windows.push(operator);
    return operator;
  }

  close(operator: Operator): void {
    this.#windows.splice(this.#windows.indexOf(operator), 1);
    operator.dispose();
  }

  /** Closes all windows and waits for the practice processes to end, so that the folder can be copied. */
  async closeAll(): Promise<void> {
    const running = ['practice', 'practice-today']
      .map((name) => path.join(this.folder, name, 'process.json'))
      .filter((file) => existsSync(file))
      .map((file) => (JSON.parse(readFileSync(file, 'utf8')) as { pid: number }).pid);
    for (const operator of this.#windows.splice(0)) operator.dispose();
    await Promise.all(running.map(processEnded));
  }

  /** All windows close; the practice process ends with the last of them. */
  async dispose(): Promise<void> {
    for (const operator of this.#windows.splice(0)) {
      operator.dispose();
    }
    await removeFolder(this.folder);
  }
}

export function context(controller = new AbortController()): OperationContext & { readonly reports: string[] } {
  const reports: string[] = [];
  return {
    signal: controller.signal,
    report: onMessage((message) => reports.push(message)),
    reports,
  };
}

/** What a command prints on a node. */
export async function output(
  operator: Operator,
  id: string,
  node: string,
  command: readonly string[],
): Promise<string> {
  const connection = await operator.nodes.connect(id, node);
  try {
    return (await connection.exec(command)).stdout;
  } finally {
    connection.dispose();
  }
}

/** For each line of progress: slows the practice cloud down before the platform starts, so that a test can act meanwhile. */
export function slowDownBeforeStart(operator: Operator, message: string): void {
  if (!message.startsWith('Install the platform')) return;
  operator.speeds.change('practice', 20).catch(() => undefined); // The test may just have killed the practice cloud.
}

/** Resolves when the process has ended. */
async function processEnded(pid: number): Promise<void> {
  for (;;) {
    try {
      process.kill(pid, 0);
    } catch {
      return;
    }
    await sleep(20);
  }
}
