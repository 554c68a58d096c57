import type * as vscode from 'vscode';
import type { SecretStore } from '../core/ports/secrets';
import { rememberSecret, type Redactor } from '../core/model/redact';

/** Wraps VS Code's secret storage. The redactor learns every secret, so that no secret is logged. */
export function createSecretStore(storage: vscode.SecretStorage, redactor: Redactor): SecretStore {
  return {
    get: async (key) => rememberSecret(redactor, await storage.get(key)),
    store: async (key, value) => await storage.store(key, rememberSecret(redactor, value)),
    delete: async (key) => await storage.delete(key),
  };
}
