import * as vscode from 'vscode';
import { isWithin } from '../../core/model/machines/dns';
import { ClusterError, isCancelled } from '../../core/model/errors';
import { parseDomain } from '../../core/model/apps/domain';
import {
  type ProviderName,
  descriptorOf,
  isSimulated,
  isOnServers,
  vendorWord,
} from '../../core/model/machines/providers';
import type { Operator } from '../../core/operator';
import { showError } from '../dialogs';
import { REMEDIES, runRemedy } from '../reportError';
import { withProgress } from '../progress';
import { ask, pick, type Choice, type Outcome, type StepInfo } from '../wizard';

/** Without `domain`: an sslip.io name. With `dnsZone`: DNS records at the vendor, in this domain of the account. */
export interface DomainAnswer {
  readonly domain?: string;
  readonly dnsZone?: string;
  /** The user wants a reserved IP instead of another domain. */
  readonly reservedIp?: boolean;
}

export interface DomainQuestion {
  readonly provider: ProviderName;
  readonly dns: Operator['dns'];
  /** The current answer. */
  readonly before: DomainAnswer;
  /** The sslip.io name that is proposed. Absent: the nodes have no addresses yet. */
  readonly automaticDomain?: string | undefined;
  /** An existing cluster, whose own DNS records don't count as taken. */
  readonly clusterId?: string;
  /** False: an existing cluster could get one, which is offered too. */
  readonly hasReservedIp?: boolean | undefined;
}

type Kind = 'automatic' | 'managed' | 'own' | 'reservedIp';

/** Asks where the names of the platform and its apps come from. */
export async function askForDomain(question: DomainQuestion, info: StepInfo): Promise<Outcome<DomainAnswer>> {
  const { before, automaticDomain } = question;
  const current = kindOf(question);
  for (;;) {
    const kind = await pick<Kind>({
      ...info,
      placeholder: 'Which domain do you want to use for apps?',
      items: kindItems(question),
      active: (value) => value === current,
    });
    if (typeof kind !== 'object') return kind;
    if (kind.value === 'reservedIp') return { value: { reservedIp: true } };
    if (kind.value === 'automatic') {
      return { value: automaticDomain === undefined ? {} : { domain: automaticDomain } };
    }
    const answer =
      kind.value === 'own'
        ? await askForOwnDomain(current === 'own' ? (before.domain ?? '') : '', info)
        : await askForAccountDomain(question, info);
    if (answer !== 'back') return answer;
  }
}

function kindOf({ before: { domain, dnsZone }, automaticDomain }: DomainQuestion): Kind {
  if (dnsZone !== undefined) return 'managed';
  return domain === undefined || domain === automaticDomain ? 'automatic' : 'own';
}

const accountItem = (provider: ProviderName): Choice<Kind> => ({
  label: `$(cloud) DNS records at ${vendorWord({ provider })}…`,
  description: isSimulated({ provider }) ? 'free, simulated' : 'free',
  detail: 'For a domain in the account. Requests go to every node with a router, even after nodes have changed.',
  value: 'managed',
});

const RESERVED_IP_ITEM: Choice<Kind> = {
  label: '$(pin) Get a reserved IP',
  description: 'free while assigned',
  detail: 'One address that moves to a surviving node. With sslip.io, all apps get new names. Your own domain is kept.',
  value: 'reservedIp',
};

export const kindItems = ({
  provider,
  automaticDomain,
  hasReservedIp,
}: Pick<DomainQuestion, 'provider' | 'automaticDomain' | 'hasReservedIp'>): Choice<Kind>[] => [
  {
    label: '$(globe) Automatic (sslip.io)',
    description: automaticDomain ?? '203-0-113-7.sslip.io',
    detail:
      hasReservedIp === true
        ? 'No DNS setup needed. Requests go to the reserved IP, which moves to a surviving node.'
        : 'No DNS setup needed. All requests go to one node: not fault tolerant, but enough for a demo.',
    value: 'automatic',
  },
  ...(descriptorOf({ provider }).dns === undefined ? [] : [accountItem(provider)]),
  {
    label: '$(edit) Use your own domain…',
    detail: isOnServers({ provider })
      ? 'You create a record for each node. Visitors who are sent to a failed node wait until their browser tries another.'
      : 'You create the DNS records, and change them when nodes change. Copy DNS Records lists them.',
    value: 'own',
  },
  ...(hasReservedIp === false ? [RESERVED_IP_ITEM] : []),
];

/** `value` is the initial text of the input box. */
async function askForOwnDomain(
  value: string,
  { title, step, totalSteps }: StepInfo,
): Promise<Outcome<{ readonly domain: string }>> {
  return await ask({
    title,
    step,
    totalSteps,
    isFollowUp: true,
    value,
    prompt: 'Apps get addresses such as my-app.example.com.',
    placeholder: 'example.com',
    read: (text) => {
      const parsed = parseDomain(text);
      return 'domain' in parsed ? { value: { domain: parsed.domain } } : parsed;
    },
  });
}

/** Asks for a domain of the account and a name in it. */
async function askForAccountDomain(question: DomainQuestion, info: StepInfo): Promise<Outcome<DomainAnswer>> {
  try {
    for (;;) {
      const zone = await askForZone(question, info);
      if (typeof zone !== 'object') return zone;
      const name = await askForName(question, zone.value, info);
      if (name !== 'back') return name;
    }
  } catch (error) {
    // The answers so far are kept: another choice may work.
    if (isCancelled(error)) return 'back';
    if (!ClusterError.is(error)) throw error;
    const { title } = REMEDIES[error.remedy];
    // Modal, because the next question waits for it.
    const chosen = await showError(error.message, { modal: true }, title);
    if (chosen === title) await runRemedy(error.remedy);
    return 'back';
  }
}

async function askForZone({ provider, dns, before }: DomainQuestion, info: StepInfo): Promise<Outcome<string>> {
  const page = descriptorOf({ provider }).controlPanel?.domains;
  for (;;) {
    const zones = await withProgress('Loading domains', ({ signal }) => dns.listZones(provider, signal));
    const answer = await pick<string | undefined>({
      ...info,
      isFollowUp: true,
      placeholder:
        zones.length === 0
          ? 'The account has no domains. Add one first.'
          : 'Which domain of the account do you want to use?',
      items: [
        ...zones.map((zone) => ({ label: zone, value: zone })),
        ...(page !== undefined
          ? [
              {
                label: '$(link-external) Add a domain…',
                detail: `Opens ${vendorWord({ provider })}'s control panel. Then choose this again to load the domains.`,
                value: undefined,
              },
            ]
          : []),
      ],
      active: (zone) => zone === before.dnsZone,
    });
    if (typeof answer !== 'object') return answer;
    if (answer.value !== undefined) return { value: answer.value };
    if (page !== undefined) await vscode.env.openExternal(vscode.Uri.parse(page));
  }
}

async function askForName(
  { provider, dns, before, clusterId }: DomainQuestion,
  dnsZone: string,
  { title, step, totalSteps }: StepInfo,
): Promise<Outcome<DomainAnswer>> {
  let value =
    before.dnsZone === dnsZone && before.domain !== undefined
      ? before.domain
      : await withProgress('Loading DNS records', ({ signal }) => dns.suggestDomain(provider, dnsZone, signal));
  let problem: string | undefined;
  for (;;) {
    const answer = await ask({
      title,
      step,
      totalSteps,
      isFollowUp: true,
      value,
      ...(problem === undefined ? {} : { problem }),
      prompt: `Apps get subdomains of this name, such as my-app.apps.${dnsZone}.`,
      placeholder: `apps.${dnsZone}`,
      read: (text) => readName(text, dnsZone),
    });
    if (typeof answer !== 'object') return answer;
    const name = { domain: answer.value, dnsZone };
    problem = await withProgress('Checking DNS records', ({ signal }) =>
      dns.problemOf(provider, name, { signal, ...(clusterId === undefined ? {} : { clusterId }) }),
    );
    if (problem === undefined) return { value: name };
    value = answer.value;
  }
}

export function readName(text: string, zone: string): { readonly value: string } | { readonly problem: string } {
  const parsed = parseDomain(text);
  if ('problem' in parsed) return parsed;
  return isWithin(parsed.domain, zone)
    ? { value: parsed.domain }
    : { problem: `The name must be ${zone} or end in .${zone}, such as apps.${zone}.` };
}
