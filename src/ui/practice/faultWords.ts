import type { ActiveFault, ApiLie, ApiMatch, Fault, OutsideFault } from '../../../practice/src/protocol';
import { age, count, list } from '../words';
import { detailOf as outsideDetail, isOutsideFault, labelOf, OUTSIDE_EXPLANATIONS } from './outsideFaults';

/** The texts for a simulated failure. `explanation` describes its effects. */
export interface FaultWords {
  readonly label: string;
  readonly description: string;
  readonly explanation: string;
}

export const API_LIE_TEXTS: Readonly<Record<ApiLie, { readonly title: string; readonly explanation: string }>> = {
  'forgets-droplets': {
    title: 'omits droplets from lists',
    explanation: 'Lists omit existing droplets. They are found only by id.',
  },
  'says-active': {
    title: 'reports droplets as active too early',
    explanation: 'Droplets are reported as active before they are up.',
  },
  garbles: {
    title: 'returns invalid JSON',
    explanation: 'Calls take effect, but the response is not valid JSON, so the result is unknown.',
  },
};

const EXPLANATIONS: Readonly<Record<Fault['kind'], string>> = {
  'node-hangs':
    'The node is powered on but unresponsive. After 30 seconds, fleet moves its units. The API still reports the droplet as active.',
  'node-loses-power':
    'The host of the droplet has crashed. The other etcd members keep working. A real droplet would still be billed.',
  'disk-fills': 'Writes fail: image pulls, logs and the etcd member of this node. The other nodes keep working.',
  'clock-drifts':
    'Times in its logs are wrong. etcd and fleet keep working, because they do not depend on the time of day.',
  'ssh-refuses': "The SSH port is closed. The node and its units keep running, but the extension can't check them.",
  'ssh-hangs': 'SSH connections open but receive no data. Commands on this node time out.',
  'ssh-breaks': 'SSH connections drop repeatedly, as on an unstable network.',
  'ssh-changes-host-key':
    'The host key differs, as after a reinstallation or in a man-in-the-middle attack. The extension refuses to connect.',
  'network-split':
    "The sides can't reach each other. The side with more than half of the members keeps quorum. The other side can only serve outdated data.",
  'api-refuses': 'Calls fail without any effect, as in an outage of the provider.',
  'api-delays': 'Calls succeed, but the response is delayed.',
  'api-breaks': 'The connection drops before the call has any effect.',
  'api-loses-reply':
    'Calls succeed, but the connection drops before the response. Repeating a call could create a second, billed droplet.',
  'api-lies': 'Responses look valid but are wrong.',
  ...OUTSIDE_EXPLANATIONS,
};

const NODE_LABELS: Partial<Record<Fault['kind'], (node: string) => string>> = {
  'node-hangs': (node) => `${node} hangs`,
  'node-loses-power': (node) => `${node} has no power`,
  'disk-fills': (node) => `${node} has a full disk`,
  'clock-drifts': (node) => `${node} has a wrong clock`,
  'ssh-refuses': (node) => `${node} refuses SSH`,
  'ssh-hangs': (node) => `SSH to ${node} hangs`,
  'ssh-breaks': (node) => `SSH to ${node} disconnects`,
  'ssh-changes-host-key': (node) => `${node} has a different host key`,
};

export function describeFault({ fault, left }: ActiveFault, nameOf: (instanceId: number) => string): FaultWords {
  const explanation = fault.kind === 'api-lies' ? API_LIE_TEXTS[fault.lie].explanation : EXPLANATIONS[fault.kind];
  const texts = (label: string, ...details: (string | undefined)[]): FaultWords => ({
    label,
    description: details.filter((detail) => detail !== undefined).join(' · '),
    explanation,
  });
  if ('dropletId' in fault) {
    const node = nameOf(fault.dropletId);
    return texts(NODE_LABELS[fault.kind]?.(node) ?? `${node} has failed`, detailOf(fault), durationOf(fault));
  }
  if (fault.kind === 'network-split') {
    const groups = fault.groups.map((group) => group.map(nameOf));
    const smallest = [...groups].sort((a, b) => a.length - b.length)[0] ?? [];
    return texts(
      `Network split ${groups.map((g) => g.length).join(' | ')}`,
      `${list(smallest)} disconnected`,
      durationOf(fault),
    );
  }
  if (isOutside(fault)) return texts(labelOf(fault), outsideDetail(fault), durationOf(fault));
  const times = left === undefined ? undefined : `${count(left, 'call')} left`;
  return texts(`API ${describeApiFault(fault)}`, callsOf(fault), times, durationOf(fault));
}

const durationOf = ({ forMs }: Fault): string | undefined => (forMs === undefined ? undefined : `for ${age(forMs)}`);

type NodeFault = Extract<Fault, { readonly dropletId: number }>;

function detailOf(fault: NodeFault): string | undefined {
  switch (fault.kind) {
    case 'clock-drifts':
      return describeClock(fault);
    case 'ssh-hangs':
      return fault.afterBytes === 0 ? 'from the first byte' : `after ${fault.afterBytes} bytes`;
    case 'ssh-breaks':
      return fault.afterBytes === 0 ? 'immediately' : `after ${fault.afterBytes} bytes`;
    case 'node-hangs':
      return 'unresponsive';
    case 'node-loses-power':
    case 'disk-fills':
    case 'ssh-refuses':
    case 'ssh-changes-host-key':
      return undefined;
  }
}

function describeClock({ seconds, ppm = 0 }: Extract<Fault, { kind: 'clock-drifts' }>): string {
  const offset = seconds === 0 ? [] : [`${age(Math.abs(seconds) * 1000)} ${seconds < 0 ? 'behind' : 'ahead'}`];
  const rate = ppm === 0 ? [] : [`${Math.abs(ppm)} ppm too ${ppm < 0 ? 'slow' : 'fast'}`];
  return [...offset, ...rate].join(', ');
}

const isOutside = (fault: Fault): fault is OutsideFault => isOutsideFault(fault.kind);

type ApiFault = Exclude<Fault, NodeFault | OutsideFault | { readonly kind: 'network-split' }>;

function describeApiFault(fault: ApiFault): string {
  switch (fault.kind) {
    case 'api-refuses':
      return `returns error ${fault.status}`;
    case 'api-delays':
      return `responds after ${age(fault.ms)}`;
    case 'api-breaks':
      return 'disconnects before the call takes effect';
    case 'api-loses-reply':
      return 'loses responses';
    case 'api-lies':
      return API_LIE_TEXTS[fault.lie].title;
  }
}

const callsOf = ({ method, path }: ApiMatch): string =>
  method === undefined && path === undefined ? 'all calls' : [method, path].filter(Boolean).join(' ');
