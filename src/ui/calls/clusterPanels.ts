import * as vscode from 'vscode';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Disposable } from '../../core/ports/host';
import { resolveTarget } from '../target';
import { pagesFolder } from '../webPage';
import type { Command, Services } from './services';

/** A webview for a cluster. It disposes itself with its panel, which closes when the cluster is destroyed. */
export abstract class ClusterPanel {
  protected readonly owned: Disposable[] = [];
  protected isDisposed = false;
  /** Changes within this time are shown together. */
  protected abstract readonly debounceMs: number;
  #timer: NodeJS.Timeout | undefined;

  constructor(
    protected readonly services: Services,
    readonly panel: vscode.WebviewPanel,
    protected readonly clusterId: string,
  ) {
    this.owned.push(
      panel.webview.onDidReceiveMessage((message: unknown) => {
        if (typeof message === 'object' && message !== null && 'type' in message) this.receive(message);
      }),
      panel.onDidDispose(() => {
        this.isDisposed = true;
        clearTimeout(this.#timer);
        this.owned.forEach((each) => each.dispose());
      }),
      services.operator.onDidChange(() => this.changed()),
    );
  }

  protected get cluster(): ClusterSnapshot | undefined {
    return this.services.operator.find(this.clusterId);
  }

  /** For a command on the row of an app. */
  showApp?(app: string): void;

  protected abstract receive(message: { readonly type: unknown }): void;
  protected abstract send(): Promise<void>;

  protected changed(): void {
    if (this.cluster === undefined) {
      this.panel.dispose();
    } else if (this.panel.visible) {
      this.#timer ??= setTimeout(() => {
        this.#timer = undefined;
        void this.send();
      }, this.debounceMs);
    }
  }
}

type PanelClass = new (services: Services, panel: vscode.WebviewPanel, clusterId: string) => ClusterPanel;

/** The webviews of one type, of which each cluster has at most one. */
export class ClusterPanels {
  readonly #open = new Map<string, ClusterPanel>();

  constructor(
    private readonly viewType: string,
    private readonly title: string,
    private readonly Panel: PanelClass,
  ) {}

  readonly open: Command = async (services, call) => {
    if (call.by === 'apiCaller') call.args.allow('cluster');
    const app = call.by === 'user' ? call.target?.app?.name : undefined;
    const found = await resolveTarget(services.operator, call, { question: 'Which cluster do you want to see?' });
    if (found === undefined) return;
    this.#show(services, found.cluster.id);
    if (app !== undefined) this.#open.get(found.cluster.id)?.showApp?.(app);
  };

  #show(services: Services, clusterId: string): void {
    const known = this.#open.get(clusterId);
    if (known !== undefined) {
      known.panel.reveal();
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
    panel.title = `${this.title}: ${services.operator.find(clusterId)?.name ?? clusterId}`;
    panel.iconPath = vscode.Uri.joinPath(services.context.extensionUri, 'media', 'icon.png');
    panel.webview.options = { enableScripts: true, localResourceRoots: [pagesFolder(services.context)] };
    panel.onDidDispose(() => this.#open.delete(clusterId));
    this.#open.set(clusterId, new this.Panel(services, panel, clusterId));
  }
}
