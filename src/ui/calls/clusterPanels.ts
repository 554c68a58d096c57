import * as vscode from 'vscode';
import type { Services } from './services';

/** A webview for a cluster. It disposes itself with its panel. */
export interface ClusterPanel {
  reveal(): void;
}

type Create = (services: Services, panel: vscode.WebviewPanel, clusterId: string) => ClusterPanel;

/** The webviews of one type, of which each cluster has at most one. */
export class ClusterPanels {
  readonly #open = new Map<string, ClusterPanel>();

  constructor(
    private readonly viewType: string,
    private readonly title: string,
    private readonly create: Create,
  ) {}

  show(services: Services, clusterId: string): void {
    const known = this.#open.get(clusterId);
    if (known !== undefined) {
      known.reveal();
      return;
    }
    this.#add(
      services,
      vscode.window.createWebviewPanel(this.viewType, this.title, vscode.ViewColumn.Active),
      clusterId,
    );
  }

  /** Continues after the window was reloaded. `state` is what the page has stored. */
  async restore(services: Services, panel: vscode.WebviewPanel, state: unknown): Promise<void> {
    const clusterId = typeof state === 'object' && state !== null && 'clusterId' in state ? state.clusterId : undefined;
    await services.operator.get();
    if (typeof clusterId !== 'string' || services.operator.find(clusterId) === undefined || this.#open.has(clusterId)) {
      panel.dispose();
      return;
    }
    this.#add(services, panel, clusterId);
  }

  #add(services: Services, panel: vscode.WebviewPanel, clusterId: string): void {
    panel.onDidDispose(() => this.#open.delete(clusterId));
    this.#open.set(clusterId, this.create(services, panel, clusterId));
  }
}
