import type { Operator } from '../../core/operator';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { PlatformChanges, PlatformSettings } from '../../core/admin/platformConfig';
import { askForDomain, type DomainAnswer } from './askForDomain';
import { askForKeyFile } from './askForKeyFile';
import { pick, runSteps, type Choice, type Outcome, type StepInfo } from '../wizard';

type KeyChoice = 'present' | 'cluster' | 'file';

interface State {
  readonly name: DomainAnswer;
  readonly key?: PlatformChanges['key'];
}

/** Asks for domain and SSH key of a platform. The current values are preselected. Undefined: the user cancelled. */
export async function askForPlatform(
  operator: Operator,
  { id: clusterId, name, provider }: Pick<ClusterSnapshot, 'id' | 'name' | 'provider'>,
  { domain, dnsZone, automaticDomain, hasReservedIp, key: currentKey }: PlatformSettings,
): Promise<PlatformChanges | undefined> {
  const totalSteps = currentKey === undefined ? 1 : 2;
  const stepInfo = (step: number): StepInfo => ({ title: `Configure the Platform of ${name}`, step, totalSteps });
  const current = { domain, ...(dnsZone === undefined ? {} : { dnsZone }) };
  const answers = await runSteps<State>({ name: current }, [
    async ({ name: before }) => {
      const question = { provider, dns: operator.dns, before, automaticDomain, clusterId, hasReservedIp };
      const answer = await askForDomain(question, stepInfo(1));
      return typeof answer === 'object' ? { value: { name: answer.value } } : answer;
    },
    async (before) => {
      if (currentKey === undefined) return { value: before };
      const answer = await askForPlatformKey(operator, currentKey, stepInfo(2));
      return typeof answer === 'object' ? { value: { ...before, ...answer.value } } : answer;
    },
  ]);
  return answers && toChanges(answers);
}

const toChanges = ({ name, key }: State): PlatformChanges => ({
  ...name,
  dnsZone: name.dnsZone ?? null,
  ...(key === undefined ? {} : { key }),
});

async function askForPlatformKey(
  operator: Operator,
  current: PlatformSettings['key'],
  info: StepInfo,
): Promise<Outcome<Pick<PlatformChanges, 'key'>>> {
  for (;;) {
    const kind = await pick<KeyChoice>({
      ...info,
      placeholder: 'Which SSH key do you want "deis run" to use?',
      items: keyItems(current),
      active: (value) => value === (current === 'none' ? 'cluster' : 'present'),
    });
    if (typeof kind !== 'object') return kind;
    if (kind.value === 'present') return { value: {} };
    if (kind.value === 'cluster') return { value: { key: 'cluster' } };
    const file = await askForKeyFile(operator, info);
    if (file !== 'back') return typeof file === 'object' ? { value: { key: file.value } } : file;
  }
}

function keyItems(current: PlatformSettings['key']): Choice<KeyChoice>[] {
  const present: Choice<KeyChoice> = {
    label: '$(check) Keep the current key',
    description: current === 'cluster' ? "this cluster's key" : "not this cluster's key",
    value: 'present',
  };
  return [
    ...(current === 'none' ? [] : [present]),
    {
      label: "$(key) Use this cluster's key",
      detail: 'The key that this extension uses to log in to the nodes.',
      value: 'cluster',
    },
    {
      label: '$(file) Use another key…',
      detail: 'Must be an RSA key whose public key is in ~core/.ssh/authorized_keys on each node.',
      value: 'file',
    },
  ];
}
