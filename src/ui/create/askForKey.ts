import type { Operator } from '../../core/operator';
import type { OwnKey } from '../../core/model/requests';
import { askForKeyFile } from './askForKeyFile';
import { pick, type Outcome, type StepInfo } from './wizard';

/** The value is undefined for a new key. */
export async function askForKey(operator: Operator, info: StepInfo): Promise<Outcome<OwnKey | undefined>> {
  for (;;) {
    const kind = await pick<'new' | 'own'>({
      ...info,
      placeholder: 'Which SSH key do you want to use for the nodes?',
      items: [
        {
          label: '$(key) Create a new key',
          description: 'recommended',
          detail: "An RSA key, stored only in VS Code's secret storage.",
          value: 'new',
        },
        {
          label: '$(file) Use an existing key…',
          detail: 'Must be an RSA key: the platform supports no other type. A copy is kept in secret storage.',
          value: 'own',
        },
      ],
      active: (value) => value === 'new',
    });
    if (typeof kind !== 'object') {
      return kind;
    }
    if (kind.value === 'new') {
      return { value: undefined };
    }
    const ownKey = await askForKeyFile(operator, info);
    if (ownKey !== 'back') {
      return ownKey;
    }
  }
}
