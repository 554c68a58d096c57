import assert from 'node:assert/strict';
import { on } from 'node:events';
import { watch } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import type { DrillOperations } from '../../src/core/drill/drillOperations';
import type { DrillReport } from '../../src/core/drill/drillReport';
import type { DrillPlan, DrillRequest } from '../../src/core/drill/prepareDrill';
import { ClusterError } from '../../src/core/model/errors';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import type { Log } from '../../src/core/ports/host';
import type { Services } from '../../src/ui/calls/services';
import { readArguments } from '../../src/ui/arguments';
import { runFaultDrill } from '../../src/ui/drill/runFaultDrill';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { PlanDocuments } from '../../src/ui/planDocument';
import { Target } from '../../src/ui/target';
import { answerBoxes, tabOpened } from './window';
import { DEIS } from '../software';

const cluster: ClusterSnapshot = {
  id: 'deis-aaaaa',
  name: 'deis-aaaaa',
  provider: 'digitalocean',
  state: 'healthy',
  summary: '',
  nodes: [1, 2, 3, 4, 5].map((n) => ({ name: `deis-${n}`, instanceId: n, state: 'ready', vote: 'follower' })),
  units: [],
  missingUnits: [],
  software: DEIS,
  steps: [],
  cost: { hourly: 0.0372, monthly: 25, sinceCreation: 1 },
};
const plan: DrillPlan = {
  nodes: ['deis-2', 'deis-4'],
  reason: 'deis-2 (etcd leader) and deis-4 (database)',
  quorum: 'After this, 3 of 5 etcd members are up; none may fail.',
  moving: ['deis-database.service'],
  stopping: [],
  minutes: [5, 15],
  probed: 'shop.example.com',
  app: 'shop',
};
const report: DrillReport = {
  cluster: 'deis-aaaaa',
  nodes: plan.nodes,
  app: 'shop',
  keptAnswering: true,
  summary: 'shop kept answering.',
  offSeconds: 60,
  parts: [],
  livingRouters: {} as DrillReport['livingRouters'], // The command does not read it.
  moved: [],
  notMoved: [],
  notBack: [],
  markdown: '# Fault drill\n\n**shop kept answering.**\n',
};

describe('Run Fault Drill', function () {
  this.timeout(60_000);
  let requests: DrillRequest[];
  let scaled: unknown[];
  let failure: Error | undefined;
  let weakness: string | undefined;
  let change: { readonly cluster?: Partial<ClusterSnapshot>; readonly plan?: Partial<DrillPlan> };
  let boxes: ReturnType<typeof answerBoxes>;
  let documents: PlanDocuments;
  let logError: (message: string) => void = () => undefined;
  const { showQuickPick } = vscode.window;
  const onCluster = { by: 'user', target: new Target('deis-aaaaa') } as const;

  function services(): Services {
    const drills: DrillOperations = {
      preview: (_id, { nodes = change.plan?.nodes ?? plan.nodes }) =>
        Promise.resolve({ ...plan, ...change.plan, nodes, ...(weakness === undefined ? {} : { weakness }) }),
      run: (_id, request) => {
        requests.push(request);
        return failure === undefined ? Promise.resolve(report) : Promise.reject(failure);
      },
      takeNotices: () => [],
      watch: () => ({ dispose: () => undefined }),
      dispose: () => undefined,
    };
    const apps: Partial<Operator['apps']> = {
      list: () => Promise.resolve([{ id: 'shop', owner: '', structure: { worker: 4, cmd: 1 } }]),
      scale(_id, app, processes) {
        scaled.push([app, processes]);
        change = { plan: { nodes: ['deis-1', 'deis-3'] } };
        return Promise.resolve();
      },
    };
    const operator: Partial<Operator> = {
      drills,
      apps: apps as Operator['apps'],
      speeds: { current: () => 1, change: () => Promise.resolve() },
      snapshots: () => [{ ...cluster, ...change.cluster }],
      onDidChange: () => ({ dispose: () => undefined }),
    };
    const load = (): Promise<Operator> => Promise.resolve(operator as Operator); // Only what this command uses.
    const log = { error: (message: string) => logError(message) } as Log; // Only what this command uses.
    const parts: Partial<Services> = { documents, log, operator: new LazyOperator(load, () => Promise.resolve(true)) };
    return parts as Services;
  }

  beforeEach(() => {
    [requests, scaled, failure, weakness, change] = [[], [], undefined, undefined, {}];
    const memento: Partial<vscode.Memento> = { get: () => undefined, update: () => Promise.resolve() };
    documents = new PlanDocuments(memento as vscode.Memento);
    const pickFirst = (items: readonly unknown[]): Promise<unknown> => Promise.resolve(items[0]);
    Object.assign(vscode.window, { showQuickPick: pickFirst });
  });
  afterEach(async () => {
    boxes.restore();
    Object.assign(vscode.window, { showQuickPick });
    documents.dispose();
    await vscode.commands.executeCommand('workbench.action.closeAllEditors');
  });

  it('Run Fault Drill says which nodes go off, asks once, and shows the report in a preview', async () => {
    boxes = answerBoxes('Run Fault Drill');

    await runFaultDrill(services(), { ...onCluster });

    assert.deepEqual(requests, [{ nodes: ['deis-2', 'deis-4'], allowDegraded: false }]);
    const [question, result] = boxes.shown;
    assert.match(
      question?.text ?? '',
      /^Power off deis-2 and deis-4 .*deis-4 \(database\).*1 unit moves .*still billed/s,
    );
    assert.deepEqual(
      [result?.text, result?.buttons],
      ['The fault drill on deis-aaaaa has finished.', ['Save Report…']],
    );
    await tabOpened(/Fault drill on deis-aaaaa/);
  });

  it('Run Fault Drill asks again after a choice of three nodes', async () => {
    boxes = answerBoxes('Run Fault Drill');
    const choices = [['deis-1', 'deis-2', 'deis-3'], ['deis-3']];
    const pick = (items: readonly unknown[], { canPickMany }: vscode.QuickPickOptions) =>
      Promise.resolve(canPickMany === true ? choices.shift() : items[1]);
    Object.assign(vscode.window, { showQuickPick: pick });

    await runFaultDrill(services(), { ...onCluster });

    assert.deepEqual(requests, [{ nodes: ['deis-3'], allowDegraded: false }]);
  });

  describe('Save Report', () => {
    const { showSaveDialog } = vscode.window;
    let folder: string;
    beforeEach(async () => {
      folder = await mkdtemp(path.join(os.tmpdir(), 'deis-report-'));
      boxes = answerBoxes('Run Fault Drill', 'Save Report…');
    });
    afterEach(async () => {
      Object.assign(vscode.window, { showSaveDialog });
      await rm(folder, { recursive: true });
    });
    const saveAs = (file: string): unknown =>
      Object.assign(vscode.window, { showSaveDialog: () => Promise.resolve(vscode.Uri.file(file)) });

    it('Save Report writes the report to the chosen file', async () => {
      const file = path.join(folder, 'drill.md');
      saveAs(file);
      const watcher = watch(folder);
      const changes = on(watcher, 'change');

      await runFaultDrill(services(), { ...onCluster });

      while ((await readFile(file, 'utf8').catch(() => '')) !== report.markdown) await changes.next();
      watcher.close();
    });

    it('Save Report says why the file can not be written', async () => {
      const file = path.join(folder, 'no-folder');
      await writeFile(file, '');
      saveAs(path.join(file, 'drill.md'));
      const logged = new Promise((resolve) => (logError = resolve));

      await runFaultDrill(services(), { ...onCluster });

      await logged;
      assert.match(boxes.shown[2]?.text ?? '', /^Can't write .*drill\.md: ./);
    });
  });

  it('Run Fault Drill asks which app to request if there are several', async () => {
    change = { plan: { apps: ['blog', 'shop'] } };
    boxes = answerBoxes('Run Fault Drill');

    await runFaultDrill(services(), { ...onCluster });

    assert.deepEqual(requests, [{ app: 'blog', nodes: ['deis-2', 'deis-4'], allowDegraded: false }]);
  });

  it('Run Fault Drill lets the user choose one node of a cluster that survives the loss of one', async () => {
    change = { plan: { nodes: ['deis-2'] } };
    boxes = answerBoxes('Run Fault Drill');
    const asked: (string | undefined)[] = [];
    const pickLast = (items: readonly unknown[], options: vscode.QuickPickOptions): Promise<unknown> => {
      asked.push(options.title);
      return Promise.resolve(items.at(-1));
    };
    Object.assign(vscode.window, { showQuickPick: pickLast });

    await runFaultDrill(services(), { ...onCluster });

    assert.deepEqual(asked, ['Which node should fail?', 'Which node should fail?']);
    assert.deepEqual(requests, [{ nodes: ['deis-5'], allowDegraded: false }]);
  });

  it('Run Fault Drill says how long it takes while the practice cloud runs in real time', async () => {
    change = { cluster: { provider: 'practice' } };
    boxes = answerBoxes(undefined);

    await runFaultDrill(services(), { ...onCluster });

    assert.match(boxes.shown[0]?.text ?? '', /This takes 5 to 15 minutes\./);
  });

  it('Run Fault Drill says where the name points before it starts', async () => {
    change = { cluster: { provider: 'practice' }, plan: { addresses: 'shop.example.com points only to deis-2' } };
    boxes = answerBoxes('Run Fault Drill');

    await runFaultDrill(services(), { ...onCluster });

    assert.match(boxes.shown[0]?.text ?? '', /shop\.example\.com points only to deis-2\./);
  });

  it('Run Fault Drill warns before it starts on a cluster that is not healthy, and starts nothing without an answer', async () => {
    weakness = '4 of 5 etcd members are up; 1 more may fail';
    boxes = answerBoxes(undefined);

    await runFaultDrill(services(), { ...onCluster });

    assert.deepEqual(requests, []);
    assert.match(boxes.shown[0]?.text ?? '', /The cluster is not healthy: 4 of 5/);
    assert.deepEqual(boxes.shown[0]?.buttons, ['Run Anyway']);
  });

  it('Run Fault Drill says after a cancel that the nodes are on again', async () => {
    boxes = answerBoxes('Run Fault Drill');
    const message = 'The fault drill was stopped. deis-2 and deis-4 are powered on again.';
    failure = new ClusterError(message, { code: 'drillStopped', remedy: 'refresh', cause: AbortSignal.abort().reason });

    await runFaultDrill(services(), { ...onCluster });

    assert.deepEqual([boxes.shown.at(-1)?.kind, boxes.shown.at(-1)?.text], ['showInformationMessage', message]);
  });

  it('Run Fault Drill reports a failure as an error, even if the nodes are on again', async () => {
    boxes = answerBoxes('Run Fault Drill');
    const cause = new Error('The request timed out.');
    failure = new ClusterError('The fault drill was stopped.', { code: 'drillStopped', remedy: 'refresh', cause });

    await assert.rejects(runFaultDrill(services(), { ...onCluster }), failure);
  });

  it('Run Fault Drill gives the report to a program, which must confirm', async () => {
    boxes = answerBoxes();
    const call = (args: object) => runFaultDrill(services(), { by: 'apiCaller', args: readArguments(args) });

    await assert.rejects(call({ cluster: 'deis-aaaaa' }), /needs "confirmed": true/);
    await assert.rejects(call({ cluster: 'deis-aaaaa', nodes: 'deis-1', confirmed: true }), /"nodes" must be a list/);
    const args = { cluster: 'deis-aaaaa', app: 'shop', nodes: ['deis-1'], confirmed: true };
    assert.deepEqual(await call(args), report);

    assert.deepEqual([requests, boxes.shown], [[{ allowDegraded: false, app: 'shop', nodes: ['deis-1'] }], []]);
  });

  for (const [answers, expected, nodes] of [
    [['Scale First', 'Run Fault Drill'], [['shop', { cmd: 3 }]], ['deis-1', 'deis-3']],
    [['Run Anyway'], [], plan.nodes],
  ] as const) {
    it(`Run Fault Drill warns that the app will lose all its processes, and offers ${answers[0]}`, async () => {
      change = { plan: { losesApp: true } };
      boxes = answerBoxes(...answers);

      await runFaultDrill(services(), { ...onCluster });

      assert.match(boxes.shown[0]?.text ?? '', /Expect an outage: shop runs only on these nodes/);
      assert.deepEqual(boxes.shown[0]?.buttons, ['Scale First', 'Run Anyway']);
      assert.deepEqual([scaled, requests], [expected, [{ nodes, allowDegraded: false }]]);
    });
  }
});
