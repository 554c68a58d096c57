import * as v from 'valibot';
import { SPEED_RULE, SpeedSchema } from '../../../practice/src/protocol';
import type { OperatorParts } from '../operations/operatorParts';
import { invalidInput } from '../model/errors';
import { PROVIDER_NAMES, type ProviderName, hasScaledTime } from '../model/machines/providers';
import type { Speed } from '../ports/provider';

export interface SpeedOperations {
  /** Undefined for real time that can't be changed, and while the practice cloud is not open. */
  current(provider: ProviderName): Speed | undefined;
  /** The speed that is reached while the computer is too busy for the current one. 0: time stands still. */
  slowedTo?(provider: ProviderName): number | undefined;
  /**
   * Lasts only until the practice cloud shuts down. Rejects with invalidInput for a speed that is not possible and for a provider without one.
   */
  change(provider: ProviderName, speed: unknown, signal?: AbortSignal): Promise<void>;
}

export function createSpeedOperations({ deps, changed }: Pick<OperatorParts, 'deps' | 'changed'>): SpeedOperations {
  for (const provider of PROVIDER_NAMES.filter((name) => hasScaledTime({ provider: name }))) {
    deps.speedOf?.(provider)?.onDidChange(changed);
  }
  return {
    current: (provider) => deps.speedOf?.(provider)?.current(),
    slowedTo: (provider) => deps.speedOf?.(provider)?.slowedTo?.(),
    async change(provider, speed, signal) {
      const wanted = parseSpeed(speed);
      const api = hasScaledTime({ provider }) ? (await deps.openProvider(provider)).speed : undefined;
      if (api === undefined) {
        throw invalidInput('The speed can be changed only in the practice cloud.');
      }
      await api.change(wanted, signal);
    },
  };
}

function parseSpeed(value: unknown): Speed {
  const result = v.safeParse(SpeedSchema, value);
  if (result.success) return result.output;
  throw invalidInput(SPEED_RULE);
}
