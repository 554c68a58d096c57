import os from 'node:os';
import * as v from 'valibot';
import * as vscode from 'vscode';
import type { DrillReport } from '../../core/drill/drillReport';
import type { DrillPlan, DrillRequest } from '../../core/drill/prepareDrill';
import { ClusterError, invalidInput, isCancelled } from '../../core/model/errors';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { unitWords } from '../../core/model/cluster/units';
import { WEB_TYPES } from '../../core/model/cluster/apps';
import type { Operator } from '../../core/operator';
import type { Speed } from '../../core/ports/provider';
import type { Arguments } from '../arguments';
import type { Command } from '../calls/services';
import { choose, showInfo, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { reportError } from '../reportError';
import { saveText } from '../saveText';
import { resolveTarget } from '../target';
import { list } from '../words';
import { DRILL_TIMER, outageWords } from '../../core/model/machines/outage';
import { isBilled, canPowerOn, isSimulated, machineWord } from '../../core/model/machines/providers';
import { guardNodes, readDataOnNodes } from '../calls/keepData';

const SCALE = 'Scale First';

export const runFaultDrill: Command = async ({ operator, documents, log }, call) => {
  const fromApiCaller = call.by === 'apiCaller' ? readRequest(call.args) : undefined;
  const found = await resolveTarget(operator, call, {
    question: 'Which cluster do you want to test?',
    cluster: ({ state }) => state !== 'creating' && state !== 'destroying',
    none: 'No cluster is ready for a fault drill.',
  });
  if (found === undefined) return undefined;
  const { cluster } = found;
  const core = await operator.get();
  const request = fromApiCaller ?? (await askForRequest(core, cluster));
  if (request === undefined) return undefined;
  const erased = await guardNodes(call, { core, cluster });

  let report: DrillReport;
  try {
    report = await withProgress(`Fault drill on ${cluster.name}`, (context) =>
      core.drills.run(cluster.id, request, context),
    );
  } catch (error) {
    if (call.by === 'apiCaller' || !isCancelledDrill(error)) throw error;
    void showInfo(error.message);
    return undefined;
  }
  await documents.show(`Fault drill on ${cluster.name}`, report.markdown);
  if (call.by === 'user') {
    void offerToSave(cluster, report).catch((error: unknown) => reportError(error, log));
  }
  return { ...report, ...erased };
};

/** The user cancelled, and all nodes are on again. */
const isCancelledDrill = (error: unknown): error is ClusterError =>
  ClusterError.is(error, 'drillStopped') && isCancelled(error.cause) && error.remedy === 'refresh';

function readRequest(args: Arguments): DrillRequest {
  args.allow('cluster', 'app', 'nodes', 'allowDegraded', 'confirmed').confirmed('Powering off nodes for a fault drill');
  const nodes = args.read('nodes', v.message(v.optional(v.array(v.string())), 'a list of one or two node names'));
  return {
    allowDegraded: args.boolean('allowDegraded', false),
    ...(args.has('app') ? { app: args.string('app') } : {}),
    ...(nodes === undefined ? {} : { nodes }),
  };
}

/** Asks which app if there are several, which nodes, then for confirmation. Undefined: the user cancelled. */
async function askForRequest(core: Operator, cluster: ClusterSnapshot): Promise<DrillRequest | undefined> {
  const preview = (request: DrillRequest): Promise<DrillPlan> =>
    withProgress(`Checking ${cluster.name}`, (context) => core.drills.preview(cluster.id, request, context));
  const first = await preview({});
  const app = first.apps && (await choose(first.apps, { title: 'Which app do you want to test?' }));
  if (first.apps !== undefined && app === undefined) return undefined;
  const chosen = app === undefined ? {} : { app };
  // The most important nodes depend on where the app runs.
  const worst = app === first.app || app === undefined ? first : await preview(chosen);
  const nodes = await askForNodes(cluster, worst);
  if (nodes === undefined) return undefined;
  const isWorst = nodes === worst.nodes;
  const request = isWorst ? chosen : { ...chosen, nodes };
  let plan = isWorst ? worst : await preview(request);
  for (;;) {
    const answer = await confirmPlan(core, cluster, plan);
    if (answer === undefined) return undefined;
    if (answer !== SCALE) return { ...chosen, nodes: plan.nodes, allowDegraded: plan.weakness !== undefined };
    await addProcesses(core, cluster, plan);
    // The platform chooses where the new processes run, so the plan is made and confirmed again.
    plan = await preview(request);
  }
}

async function confirmPlan(core: Operator, cluster: ClusterSnapshot, plan: DrillPlan): Promise<string | undefined> {
  const speed = isSimulated(cluster) ? core.speeds.current(cluster.provider) : 1;
  const buttons =
    plan.losesApp === true ? [SCALE, 'Run Anyway'] : [plan.weakness === undefined ? 'Run Fault Drill' : 'Run Anyway'];
  const message = `${outageWords(cluster).stopNodes} ${list(plan.nodes)} for a fault drill?`;
  const detail = [describePlan(cluster, plan, speed), ...(await readDataOnNodes({ core, cluster }))].join('\n\n');
  return await showWarning(message, { modal: true, detail }, ...buttons);
}

/** Adds one web process for each node that the drill takes away. */
function addProcesses({ apps }: Operator, cluster: ClusterSnapshot, plan: DrillPlan): Promise<void> {
  return withProgress(`Scaling ${plan.app ?? 'the app'} on ${cluster.name}`, async (context) => {
    const app = (await apps.list(cluster.id, context.signal)).find(({ id }) => id === plan.app);
    const web = Object.entries(app?.structure ?? {}).find(([type, count]) => WEB_TYPES.includes(type) && count > 0);
    if (app === undefined || web === undefined)
      throw invalidInput('The app no longer has a web process. Run Scale App, then start the drill again.');
    const [type, count] = web;
    await apps.scale(cluster.id, app.id, { [type]: count + plan.nodes.length }, context);
  });
}

function describeOutage({ app = 'the app', nodes }: DrillPlan): string {
  const where = nodes.length === 1 ? 'this node' : 'these nodes';
  const added = nodes.length === 1 ? 'one process' : 'two processes';
  return `Expect an outage: ${app} runs only on ${where}, so visitors get no answer until it has restarted elsewhere. ${SCALE} adds ${added}.`;
}

async function askForNodes(cluster: ClusterSnapshot, worst: DrillPlan): Promise<readonly string[] | undefined> {
  // Because the cluster would not survive the loss of two.
  const isOne = worst.nodes.length === 1;
  const worstItem = {
    label: isOne ? 'The most important node' : 'The two most important nodes',
    detail: worst.reason,
  };
  const ownItem = isOne ? { label: 'Choose a node…' } : { label: 'Choose nodes…', detail: 'One or two' };
  const chosen = await choose([worstItem, ownItem], { title: `Which ${isOne ? 'node' : 'nodes'} should fail?` });
  if (chosen !== ownItem) return chosen && worst.nodes;
  const names = cluster.nodes.flatMap(({ name, state }) => (state === 'ready' ? [name] : []));
  return isOne ? await pickNode(names) : await pickNodes(names);
}

async function pickNode(names: readonly string[]): Promise<readonly string[] | undefined> {
  const name = await choose(names, { title: 'Which node should fail?' });
  return name === undefined ? undefined : [name];
}

async function pickNodes(names: readonly string[]): Promise<readonly string[] | undefined> {
  let placeHolder = 'Select one or two';
  for (;;) {
    const options = {
      canPickMany: true,
      ignoreFocusOut: true,
      title: 'Which nodes should fail?',
      placeHolder,
    } as const;
    const picked = await vscode.window.showQuickPick(names, options);
    if (picked === undefined || [1, 2].includes(picked.length)) return picked;
    placeHolder = `You have selected ${picked.length === 0 ? 'none' : picked.length}. Select one or two`;
  }
}

function describePlan(cluster: ClusterSnapshot, plan: DrillPlan, speed: Speed | undefined): string {
  const count = plan.moving.length;
  const { one, many } = unitWords(cluster);
  return [
    ...(plan.losesApp === true ? [describeOutage(plan)] : []),
    ...(plan.weakness === undefined
      ? []
      : [`The cluster is not healthy: ${plan.weakness}. The drill may cause an outage.`]),
    `The drill affects ${plan.reason}.`,
    `${plan.quorum} ${count === 0 ? `No ${one} has to move` : `${count} ${count === 1 ? `${one} moves` : `${many} move`} to other nodes`}.`,
    ...(plan.writesRows
      ? ['The drill writes numbered rows to a temporary database, to show whether any are lost.']
      : []),
    ...(plan.redisOf === undefined
      ? []
      : [`The drill writes numbered entries to the Redis of ${plan.redisOf}, without touching the app's keys.`]),
    ...(plan.addresses === undefined ? [] : [`${plan.addresses}.`]),
    `The drill requests ${plan.probed} once a second in two ways: as a visitor would, and directly from the routers that stay on. The nodes are ${outageWords(cluster).started} again at the end, even if you cancel. This takes ${describeDuration(plan, speed)}.`,
    ...(canPowerOn(cluster) ? [] : [`The servers stay on. Docker and all its containers are killed. ${DRILL_TIMER}`]),
    ...(isBilled(cluster) ? [`Powered-off ${machineWord(cluster)}s are still billed.`] : []),
    ...(isSimulated(cluster) ? [`The ${machineWord(cluster)}s are simulated and free.`] : []),
  ].join('\n\n');
}

/** The plan is in the time of the cluster. The requests need some time at any speed. */
function describeDuration({ minutes: [least, most] }: DrillPlan, speed: Speed = 'max'): string {
  const minutes = (real: number, min: number): number => Math.max(min, speed === 'max' ? 0 : Math.round(real / speed));
  return `${minutes(least, 1)} to ${minutes(most, 2)} minutes`;
}

async function offerToSave(cluster: ClusterSnapshot, report: DrillReport): Promise<void> {
  const save = 'Save Report…';
  if ((await showInfo(`The fault drill on ${cluster.name} has finished.`, save)) !== save) return;
  const folder = vscode.workspace.workspaceFolders?.[0]?.uri ?? vscode.Uri.file(os.homedir());
  const file = await vscode.window.showSaveDialog({
    title: 'Save Report',
    filters: { Markdown: ['md'] },
    defaultUri: vscode.Uri.joinPath(folder, `fault-drill-${cluster.name}.md`),
  });
  if (file !== undefined) await saveText(file, report.markdown);
}
