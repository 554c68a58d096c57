import type * as vscode from 'vscode';
import type { StepProgress } from '../../core/model/cluster/requests';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Log, SecretStore } from '../../core/ports/host';
import type { LazyOperator } from '../lazyOperator';
import type { PlanDocuments } from '../planDocument';
import type { Row } from '../rows/row';
import type { Call } from '../target';
import type { TextDocuments } from '../textDocuments';

export interface ShownRow {
  readonly row: Row;
  /** The labels of the rows above it, from its cluster down. */
  readonly above: readonly string[];
}

/** What commands need of the Clusters view. The view imports the rows of every feature, so no feature may import it. */
export interface Tree {
  reveal(cluster: ClusterSnapshot): Promise<void>;
  refreshIfVisible(): void;
  /** Draws all rows anew, whether or not they seem to have changed. */
  redrawAll(): void;
  /** The rows that no collapsed row hides, in their present state. */
  shownRows(): ShownRow[];
  /** Shows the progress of the running step. */
  note(clusterId: string, progress: StepProgress): void;
}

/** Everything a command needs. */
export interface Services {
  readonly operator: LazyOperator;
  readonly tree: Tree;
  readonly documents: PlanDocuments;
  readonly unitFiles: Pick<TextDocuments, 'show'>;
  readonly logFiles: Pick<TextDocuments, 'show'>;
  readonly log: Log;
  readonly channel: vscode.LogOutputChannel;
  readonly secrets: SecretStore;
  readonly context: vscode.ExtensionContext;
}

/**
 * Resolves the target, asks for confirmation and calls the operator with a progress notification. An API caller that called the
 * command gets the result.
 */
export type Command = (services: Services, call: Call) => Promise<unknown>;
