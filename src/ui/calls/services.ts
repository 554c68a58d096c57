import type * as vscode from 'vscode';
import type { Log } from '../../core/ports/log';
import type { SecretStore } from '../../core/ports/secrets';
import type { LazyOperator } from '../lazyOperator';
import type { PlanDocuments } from '../planDocument';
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
