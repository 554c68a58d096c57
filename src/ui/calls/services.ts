import type * as vscode from 'vscode';
import type { Log, SecretStore } from '../../core/ports/host';
import type { LazyOperator } from '../lazyOperator';
import type { PlanDocuments } from '../planDocument';
import type { Call } from '../target';
import type { ClusterTree } from '../tree/clusterTree';
import type { UnitFiles } from '../unitFile';

/** Everything a command needs. */
export interface Services {
  readonly operator: LazyOperator;
  readonly tree: ClusterTree;
  readonly documents: PlanDocuments;
  readonly unitFiles: UnitFiles;
  readonly log: Log;
  readonly channel: vscode.LogOutputChannel;
  readonly secrets: SecretStore;
  readonly context: vscode.ExtensionContext;
}

/**
 * Resolves the target, asks for confirmation and calls the operator with a progress notification. A program that called the
 * command gets the result.
 */
export type Command = (services: Services, call: Call) => Promise<unknown>;
