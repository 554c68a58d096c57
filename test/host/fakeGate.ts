import type { AppWarning } from '../../src/core/model/apps/checks';
import { describeErased } from '../../src/core/model/cluster/diskLoss';
import { refusedForApi, type Approver } from '../../src/core/model/gate';

/** What the gate and the client do together for an app whose processes have written `data`. */
export async function passGate(
  approver: Approver | undefined,
  app: string,
  data: readonly AppWarning[],
): Promise<void> {
  if (data.length === 0) return;
  const found = { code: 'erasesFiles', app, text: describeErased(app, data) } as const;
  const refusals = [{ ...found, facts: [] }];
  if (approver === undefined) throw refusedForApi(refusals);
  if (approver.consent.lifted.includes(found.code)) approver.warn(found);
  else await approver.decide({ refusals, warnings: [] }, false);
}
