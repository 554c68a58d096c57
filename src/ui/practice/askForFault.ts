import * as vscode from 'vscode';
import type { ApiLie, ApiMatch, Fault } from '../../../practice/src/protocol';
import { MINUTE } from '../../core/model/measures';
import { quorumSize } from '../../core/model/quorum';
import type { ClusterSnapshot, NodeSnapshot } from '../../core/model/cluster/snapshot';
import { hasMachine } from '../calls/nodes';
import { choose, showWarning } from '../dialogs';
import { count, list } from '../words';
import { API_LIE_TEXTS } from './faultWords';

/** An item of the first question. The next questions depend on its kind. */
interface KindItem extends vscode.QuickPickItem {
  readonly faultKind: Fault['kind'];
}

/** One hour, which is clearly visible in the logs. */
const DRIFT_SECONDS = 3_600;
/** During the key exchange, so that the connection fails after a successful start. */
const BREAK_AFTER_BYTES = 6_000;
const DELAY_MS = 30_000;

const separator = (label: string): vscode.QuickPickItem => ({ label, kind: vscode.QuickPickItemKind.Separator });
const item = (faultKind: Fault['kind'], icon: string, label: string, detail: string): KindItem => ({
  label: `$(${icon}) ${label}`,
  detail,
  faultKind,
});

const NODE_ITEMS: readonly (KindItem | vscode.QuickPickItem)[] = [
  separator('Node'),
  item('node-hangs', 'debug-pause', 'Node hangs', 'The node is powered on but unresponsive. fleet moves its units.'),
  item('node-loses-power', 'plug', 'Node loses power', 'The host of the droplet crashes.'),
  item('disk-fills', 'database', 'Disk is full', 'Writes fail: image pulls, logs, etcd.'),
  item('clock-drifts', 'watch', 'Clock is wrong', 'The clock is one hour ahead. etcd keeps working.'),
  separator('SSH'),
  item('ssh-refuses', 'circle-slash', 'SSH is refused', 'The SSH port is closed. The node keeps running.'),
  item('ssh-hangs', 'mute', 'SSH hangs', 'Connections open but receive no data.'),
  item('ssh-breaks', 'debug-disconnect', 'SSH disconnects', 'Connections drop repeatedly, as on an unstable network.'),
  item(
    'ssh-changes-host-key',
    'key',
    'Host key changes',
    'As after a reinstallation or in a man-in-the-middle attack.',
  ),
];
const CLOUD_ITEMS: readonly (KindItem | vscode.QuickPickItem)[] = [
  separator('Network'),
  item(
    'network-split',
    'split-horizontal',
    'Network splits in two',
    'Only the side with more than half of the members keeps quorum.',
  ),
  separator('Images and downloads'),
  item('image-missing', 'package', 'Image is missing', 'A registry does not have the image.'),
  item('download-changes', 'file-binary', 'Download has a wrong checksum', 'The file differs from the published one.'),
  item('pull-limit', 'dashboard', 'Pull limit is reached', 'Docker Hub temporarily rejects image pulls.'),
  separator('Units'),
  item('builder-fails', 'tools', "Builder can't start", 'deis-builder does not start, so git push does not work.'),
  item('unit-fails', 'sync', 'Unit crashes repeatedly', 'systemd keeps restarting it.'),
  separator('DigitalOcean API'),
  item('api-refuses', 'error', 'API returns errors', 'Calls fail without any effect.'),
  item('api-delays', 'clock', 'API is slow', 'Responses take 30 seconds.'),
  item(
    'api-loses-reply',
    'question',
    'API loses responses',
    'Calls succeed, but the connection drops before the response.',
  ),
  item('api-breaks', 'debug-disconnect', 'API disconnects', 'The connection drops before the call has any effect.'),
  item('api-lies', 'warning', 'API returns wrong data', 'Responses look valid but are wrong.'),
];

/** Asks for the kind of failure. If the user clicked a node, only node failures are offered. Undefined: the user cancelled. */
export async function askForKind(isNodeClicked: boolean): Promise<Fault['kind'] | undefined> {
  const items = isNodeClicked ? NODE_ITEMS : [...NODE_ITEMS, ...CLOUD_ITEMS];
  const chosen = await choose(items, {
    title: 'Simulate a Failure in the Practice Cloud',
    placeHolder: 'Which failure do you want to simulate? You can end it at any time.',
    matchOnDetail: true,
  });
  return chosen !== undefined && 'faultKind' in chosen ? chosen.faultKind : undefined;
}

/** The faults that affect one node, with their default parameters. */
const NODE_FAULTS: Partial<Record<Fault['kind'], (instanceId: number) => Fault>> = {
  'node-hangs': (instanceId) => ({ kind: 'node-hangs', dropletId: instanceId }),
  'node-loses-power': (instanceId) => ({ kind: 'node-loses-power', dropletId: instanceId }),
  'disk-fills': (instanceId) => ({ kind: 'disk-fills', dropletId: instanceId }),
  'clock-drifts': (instanceId) => ({ kind: 'clock-drifts', dropletId: instanceId, seconds: DRIFT_SECONDS }),
  'ssh-refuses': (instanceId) => ({ kind: 'ssh-refuses', dropletId: instanceId }),
  'ssh-hangs': (instanceId) => ({ kind: 'ssh-hangs', dropletId: instanceId, afterBytes: 0 }),
  'ssh-breaks': (instanceId) => ({ kind: 'ssh-breaks', dropletId: instanceId, afterBytes: BREAK_AFTER_BYTES }),
  'ssh-changes-host-key': (instanceId) => ({ kind: 'ssh-changes-host-key', dropletId: instanceId }),
};

export const createNodeFault = (kind: Fault['kind'], { instanceId }: NodeSnapshot): Fault | undefined =>
  NODE_FAULTS[kind]?.(instanceId);

/** True if the fault stops the node's etcd member, so that it affects quorum like a power-off. */
export const stopsMember = (kind: Fault['kind']): boolean =>
  kind === 'node-hangs' || kind === 'node-loses-power' || kind === 'disk-fills';

type NetworkSplit = Extract<Fault, { readonly kind: 'network-split' }>;

/**
 * Disconnects these droplets from the other nodes. Deleted droplets are left out, because the practice cloud refuses them.
 * Undefined: one side would be empty.
 */
export function createSplit({ nodes }: ClusterSnapshot, disconnected: readonly number[]): NetworkSplit | undefined {
  const machines = nodes.filter(hasMachine).map(({ instanceId }) => instanceId);
  const rest = machines.filter((id) => !disconnected.includes(id));
  const others = machines.filter((id) => disconnected.includes(id));
  return rest.length === 0 || others.length === 0 ? undefined : { kind: 'network-split', groups: [rest, others] };
}

/** Asks which nodes to disconnect from the others. The largest possible minority is preselected, if possible of nodes that are up. */
export async function askForSplit(cluster: ClusterSnapshot): Promise<NetworkSplit | undefined> {
  const { name, nodes } = cluster;
  const needed = quorumSize(nodes.length);
  const offered = nodes.filter(hasMachine);
  const minority = [...offered]
    .reverse()
    .sort((a, b) => Number(b.state === 'ready') - Number(a.state === 'ready'))
    .slice(0, nodes.length - needed);
  const items = offered.map((node) => ({
    label: node.name,
    description: node.publicAddress ?? '',
    picked: minority.includes(node),
    instanceId: node.instanceId,
  }));
  const chosen = await vscode.window.showQuickPick(items, {
    ignoreFocusOut: true,
    title: `Which nodes of ${name} do you want to disconnect from the others?`,
    placeHolder: `Quorum needs ${needed} of ${nodes.length} members`,
    canPickMany: true,
  });
  if (chosen === undefined) return undefined;
  const split = createSplit(
    cluster,
    chosen.map(({ instanceId }) => instanceId),
  );
  if (split === undefined) {
    void showWarning(`The network was not split. Choose some nodes of ${name}, but not all.`);
  }
  return split;
}

const CALLS: readonly (vscode.QuickPickItem & { readonly match: ApiMatch })[] = [
  { label: 'All calls', match: {} },
  { label: 'Create droplets', description: 'POST /v2/droplets', match: { method: 'POST', path: '/v2/droplets' } },
  { label: 'List and get droplets', description: 'GET /v2/droplets', match: { method: 'GET', path: '/v2/droplets' } },
  { label: 'Delete', description: 'DELETE', match: { method: 'DELETE' } },
  { label: 'Get a discovery URL', description: 'GET /new', match: { path: '/new' } },
];
const DURATIONS: readonly (vscode.QuickPickItem & { readonly forMs: number | undefined })[] = [
  { label: 'Until you end it', forMs: undefined },
  ...[2, 10, 60].map((minutes) => ({
    label: `For ${count(minutes, 'minute')}`,
    description: 'in simulated time',
    forMs: minutes * MINUTE,
  })),
];

/** Adds a duration to the fault. Undefined: the user cancelled. */
export async function askForDuration(fault: Fault): Promise<Fault | undefined> {
  // Closing the previous quick pick may move the focus and would close this one.
  const duration = await choose(DURATIONS, { title: 'For how long?' });
  return duration && { ...fault, ...(duration.forMs !== undefined && { forMs: duration.forMs }) };
}

const TIMES: readonly (vscode.QuickPickItem & { readonly times: number | undefined })[] = [
  { label: 'Next call', times: 1 },
  { label: 'Next 5 calls', times: 5 },
  { label: 'Until you end it', times: undefined },
];

/** Asks which API calls fail, and how many. */
export async function askForApiFault(kind: Fault['kind']): Promise<Fault | undefined> {
  const lie = kind === 'api-lies' ? await askForWrongData() : undefined;
  if (kind === 'api-lies' && lie === undefined) return undefined;
  const calls =
    lie === undefined || lie === 'garbles'
      ? await choose(CALLS, {
          title: 'Which calls are affected?',
          matchOnDescription: true,
        })
      : { match: { method: 'GET', path: '/v2/droplets' } };
  if (calls === undefined) return undefined;
  const limit = await choose(TIMES, { title: 'For how long?' });
  if (limit === undefined) return undefined;
  return createApiFault(kind, { ...calls.match, ...(limit.times !== undefined && { times: limit.times }) }, lie);
}

function createApiFault(kind: Fault['kind'], match: ApiMatch, lie: ApiLie | undefined): Fault | undefined {
  if (kind === 'api-refuses')
    return { kind, status: 500, message: 'Server was unable to give you a response.', ...match };
  if (kind === 'api-delays') return { kind, ms: DELAY_MS, ...match };
  if (kind === 'api-breaks' || kind === 'api-loses-reply') return { kind, ...match };
  return lie === undefined ? undefined : { kind: 'api-lies', lie, ...match };
}

async function askForWrongData(): Promise<ApiLie | undefined> {
  const lies: readonly ApiLie[] = ['forgets-droplets', 'says-active', 'garbles'];
  const items = lies.map((lie) => ({ label: API_LIE_TEXTS[lie].title, detail: API_LIE_TEXTS[lie].explanation, lie }));
  return (await choose(items, { title: 'What is wrong in the responses?' }))?.lie;
}

/** Says which side keeps quorum after a split. `isLost`: none does. */
export function forecastSplit(
  fault: NetworkSplit,
  { nodes }: ClusterSnapshot,
): { readonly sentence: string; readonly isLost: boolean } {
  const isUp = (id: number): boolean => nodes.some((node) => node.instanceId === id && node.state === 'ready');
  const up = fault.groups.map((group) => group.filter(isUp).length);
  const needed = quorumSize(nodes.length);
  const largest = Math.max(...up);
  return {
    isLost: largest < needed,
    sentence:
      largest < needed
        ? `No side has quorum: ${needed} members are needed, and the sides have ${list(up.map((n) => String(n)))}.`
        : `The side with ${count(largest, 'member')} keeps quorum. ${needed} members are needed.`,
  };
}
