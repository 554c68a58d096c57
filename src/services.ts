import { readdir } from 'node:fs/promises';
import path from 'node:path';
import * as vscode from 'vscode';
import { Redactor, rememberSecret } from './core/hiding/redact';
import type { Log, SecretStore } from './core/ports/host';
import type { Services } from './ui/calls/services';
import { LazyOperator } from './ui/lazyOperator';
import { PlanDocuments } from './ui/planDocument';
import { redactingLog } from './ui/redactingLog';
import { readEngineSettings } from './ui/settings';
import { ClusterTree, type Rows } from './ui/tree/clusterTree';
import { TextDocuments } from './ui/textDocuments';
import { hasToken } from './ui/window/contextKeys';

/** Creates a window's services. They are disposed with the extension. */
export function createServices(context: vscode.ExtensionContext): Services {
  const channel = vscode.window.createOutputChannel('Deis: Cheap Cluster', { log: true });
  const redactor = new Redactor();
  const log = createLog(channel, redactor);
  const secrets = createSecretStore(context.secrets, redactor);
  const storagePath = context.globalStorageUri.fsPath;
  let rows: Rows | undefined;
  const operator = new LazyOperator(
    async () => {
      // Relative to the bundle: both files are next to dist/extension.js.
      rows = await import('./rows.js');
      const { createEngine } = await import('./engine.js');
      return await createEngine({
        storagePath,
        practiceMain: context.asAbsolutePath(path.join('dist', 'practice', 'main.mjs')),
        isDevelopment: context.extensionMode === vscode.ExtensionMode.Development,
        settings: readEngineSettings,
        secrets,
        log,
      });
    },
    async () => await hasJournals(path.join(storagePath, 'clusters')),
    () => hasToken(secrets),
  );
  const tree = new ClusterTree(operator, log, () => rows);
  const documents = new PlanDocuments(context.workspaceState);
  const unitFiles = new TextDocuments('deis-unit', 'ini');
  const logFiles = new TextDocuments('deis-log', 'log');
  context.subscriptions.push(channel, operator, tree, documents, unitFiles, logFiles);
  return { operator, tree, documents, unitFiles, logFiles, log, channel, secrets, context };
}

/** Each cluster has a journal, `clusters/<id>.json`. Without one the engine is not needed. */
async function hasJournals(folder: string): Promise<boolean> {
  try {
    return (await readdir(folder)).some((name) => name.endsWith('.json'));
  } catch {
    return false; // The folder is created with the first cluster.
  }
}

/** Wraps VS Code's secret storage. The redactor learns every secret, so that no secret is logged. */
function createSecretStore(storage: vscode.SecretStorage, redactor: Redactor): SecretStore {
  return {
    get: async (key) => rememberSecret(redactor, await storage.get(key)),
    store: async (key, value) => await storage.store(key, rememberSecret(redactor, value)),
    delete: async (key) => await storage.delete(key),
  };
}

/** The log for core and adapters. The redactor removes secrets from every line. */
function createLog(channel: vscode.LogOutputChannel, redactor: Redactor): Log {
  const plain: Log = {
    debug: (message) => channel.debug(message),
    info: (message) => channel.info(message),
    warn: (message) => channel.warn(message),
    error: (message) => channel.error(message),
  };
  return redactingLog(plain, redactor);
}
