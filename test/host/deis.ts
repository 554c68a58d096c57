import * as vscode from 'vscode';
import type { PublicSnapshot } from '../../src/core/model/cluster/publicSnapshot';
import type { Api } from '../../src/extension';

/** Activates the extension and returns its API. */
export async function activate(): Promise<Api> {
  const extension = vscode.extensions.getExtension<Api>('deis-cheap-cluster.deis-cheap-cluster');
  if (extension === undefined) throw new Error('The extension is not installed.');
  return await extension.activate();
}

/** Calls a command like a program, with an argument object, so that no dialog is shown. */
export async function call(command: string, args: object): Promise<unknown> {
  return await vscode.commands.executeCommand(command, args);
}

export async function set(key: string, value: unknown): Promise<void> {
  await vscode.workspace.getConfiguration('deis').update(key, value, vscode.ConfigurationTarget.Global);
}

/** Waits until the cluster's snapshot matches. The test's time-out applies. */
export async function until(
  api: Api,
  clusterId: string,
  matches: (cluster: PublicSnapshot) => boolean,
): Promise<PublicSnapshot> {
  return await new Promise((resolve) => {
    const check = (): void => {
      const cluster = api.snapshot().find(({ id }) => id === clusterId);
      if (cluster !== undefined && matches(cluster)) {
        subscription.dispose();
        resolve(cluster);
      }
    };
    const subscription = api.onDidChange(check);
    check();
  });
}

/** Returns the error of a rejected promise. Throws if the promise resolves. */
export async function rejection(promise: Promise<unknown>): Promise<Error & { code?: string }> {
  try {
    await promise;
  } catch (error) {
    if (error instanceof Error) return error;
    throw new Error(`Rejected with a value that is not an Error: ${String(error)}`);
  }
  throw new Error('Expected a rejection, but the call succeeded.');
}
