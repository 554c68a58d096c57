import * as vscode from 'vscode';
import type { Fault, OutsideFault } from '../../../practice/src/protocol';
import { isSimulated, type ProviderName } from '../../core/model/machines/providers';
import type { SimulatedFailure } from '../../core/model/cluster/requests';
import { hasMachine } from '../calls/nodes';
import type { Command, Services } from '../calls/services';
import { confirmLoss, confirmSplit } from '../confirmLoss';
import { showInfo } from '../dialogs';
import { withProgress } from '../progress';
import { readSetting } from '../settings';
import { resolveTarget, type Call } from '../target';
import {
  askForApiFault,
  askForDuration,
  askForKind,
  askForSplit,
  createNodeFault,
  forecastSplit,
  stopsMember,
} from './askForFault';
import { nodeNamer } from './faultRows';
import { describeFault } from './faultWords';
import { findPracticeCloud, readProvider } from './findPracticeCloud';
import { askForOutsideFault, isOutsideFault } from './outsideFaults';

/** Starts a simulated failure in the practice cloud. */
export const breakSomething: Command = async (services, call) => {
  const { operator } = services;
  const core = await operator.get();
  if (call.by === 'apiCaller') {
    const args = call.args.allow('cluster', 'provider', 'fault', 'confirmed');
    args.confirmed('Simulating a failure');
    const provider = await readProvider(operator, call);
    return await core.faults.start(provider, args.value('fault'));
  }
  const request = await askForFault(services, call);
  if (request === undefined) return undefined;
  const active = await core.faults.start(request.provider, request.fault);
  await core.refresh();
  void offerToEnd(services, active);
  return active;
};

interface FaultRequest {
  readonly provider: ProviderName;
  readonly fault: Fault;
}

async function askForFault(services: Services, call: Call & { by: 'user' }): Promise<FaultRequest | undefined> {
  const kind = await askForKind(call.target?.nodeName !== undefined);
  if (kind === undefined) return undefined;
  if (kind.startsWith('api-') || isOutsideFault(kind)) return await askForCloudFault(services, call, kind);
  const request =
    kind === 'network-split' ? await askForNetworkSplit(services, call) : await askForNodeFault(services, call, kind);
  const fault = request && (await askForDuration(request.fault));
  return fault && { ...request, fault };
}

/** For failures that don't belong to a cluster: of the API, registries and downloads. */
async function askForCloudFault(
  { operator }: Services,
  call: Call & { by: 'user' },
  kind: Fault['kind'],
): Promise<FaultRequest | undefined> {
  const provider = await findPracticeCloud(operator, call);
  if (provider === undefined) return undefined;
  const fault = isOutsideFault(kind) ? await askForOutsideWithDuration(operator, kind) : await askForApiFault(kind);
  return fault && { provider, fault };
}

async function askForOutsideWithDuration(
  operator: Services['operator'],
  kind: OutsideFault['kind'],
): Promise<Fault | undefined> {
  const { installation } = await operator.get();
  const fault = await askForOutsideFault(kind, installation.parts(readSetting('deisctl.release')));
  return fault && (await askForDuration(fault));
}

const NO_PRACTICE_CLUSTER = 'There is no cluster in the practice cloud.';

async function askForNodeFault(
  { operator }: Services,
  call: Call,
  kind: Fault['kind'],
): Promise<FaultRequest | undefined> {
  const found = await resolveTarget(operator, call, {
    question: 'Which node do you want to break?',
    cluster: isSimulated,
    node: hasMachine,
    none: NO_PRACTICE_CLUSTER,
  });
  if (found?.node === undefined) return undefined;
  const { cluster, node } = found;
  if (stopsMember(kind)) {
    const core = await operator.get();
    const forecast = await withProgress(`Checking the etcd members of ${cluster.name}`, ({ signal }) =>
      core.nodes.forecastPowerOff(cluster.id, node.name, signal),
    );
    const question = { node: node.name, verb: 'Break', detail: forecast.sentence, forecast };
    if (forecast.breaksQuorum && !(await confirmLoss(question))) return undefined;
  }
  const fault = createNodeFault(kind, node);
  return fault && { provider: cluster.provider, fault };
}

async function askForNetworkSplit({ operator }: Services, call: Call): Promise<FaultRequest | undefined> {
  const found = await resolveTarget(operator, call, {
    question: "Which cluster's network do you want to split?",
    cluster: isSimulated,
    needsState: true,
    none: NO_PRACTICE_CLUSTER,
  });
  const fault = found && (await askForSplit(found.cluster));
  if (found === undefined || fault === undefined) return undefined;
  const { sentence, isLost } = forecastSplit(fault, found.cluster);
  if (isLost && !(await confirmSplit(found.cluster.name, sentence))) return undefined;
  return { provider: found.cluster.provider, fault };
}

async function offerToEnd({ operator }: Services, active: SimulatedFailure): Promise<void> {
  const { label, explanation } = describeFault(active, nodeNamer(operator.snapshots(), active));
  const end = 'End Failure';
  if ((await showInfo(`${label}. ${explanation}`, end)) === end) {
    await vscode.commands.executeCommand('deis.practice.repair', { fault: active.id });
  }
}
