import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Services } from '../../src/ui/calls/services';
import { dashboardPanels } from '../../src/ui/dashboard/panel';
import { DEIS } from '../software';

const cluster: ClusterSnapshot = {
  id: 'deis-aaaaa',
  name: 'deis-aaaaa',
  provider: 'digitalocean',
  state: 'healthy',
  summary: '',
  nodes: [],
  units: [],
  missingUnits: [],
  software: DEIS,
  steps: [],
  cost: { hourly: 0.0372, monthly: 25, sinceCreation: 1 },
};
const nothing = { dispose: () => undefined };

describe('The dashboard', function () {
  this.timeout(60_000);
  const { now } = Date;
  const changed = new vscode.EventEmitter<void>();
  const received = new vscode.EventEmitter<unknown>();
  const posted = new vscode.EventEmitter<unknown>();
  const closed = new vscode.EventEmitter<void>();
  afterEach(() => {
    closed.fire();
    Date.now = now;
  });

  const next = <T>(event: vscode.Event<T>): Promise<T> =>
    new Promise((resolve) => {
      const subscription = event((value) => {
        subscription.dispose();
        resolve(value);
      });
    });

  it('The dashboard sends current data to a page that VS Code has loaded again right after a change', async () => {
    const loaded = new vscode.EventEmitter<void>();
    const webview = {
      cspSource: '',
      asWebviewUri: (uri: vscode.Uri) => uri,
      onDidReceiveMessage: received.event,
      postMessage: (data: unknown) => {
        posted.fire(data);
        return Promise.resolve(true);
      },
      set html(_page: string) {
        loaded.fire();
      },
    };
    const panel = { webview, visible: true, onDidChangeViewState: () => nothing, onDidDispose: closed.event };
    const history = { read: () => Promise.resolve([]), onDidSample: () => nothing };
    const operator = {
      find: () => cluster,
      get: () => Promise.resolve({ history }),
      loaded: { history },
      watch: () => nothing,
      onDidChange: changed.event,
    };
    const services = { operator, context: { extensionUri: vscode.Uri.file('/extension') } };
    const isLoaded = next(loaded.event);
    // Only what the panel uses.
    await dashboardPanels.restore(services as unknown as Services, panel as unknown as vscode.WebviewPanel, {
      clusterId: cluster.id,
    });
    await isLoaded;

    Date.now = () => now() + 3_600_000;
    const update = next(posted.event);
    changed.fire();
    await update;
    const answer = next(posted.event);
    received.fire({ type: 'ready' });

    const { now: shownAt } = (await answer) as { readonly now: number };
    assert.ok(shownAt >= now() + 3_000_000);
  });
});
