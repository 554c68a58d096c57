import type { ProviderName } from '../../core/model/machines/providers';
import type { SimulatedFailure } from '../../core/model/cluster/requests';
import type { Command } from '../calls/services';
import { showInfo, choose } from '../dialogs';
import type { LazyOperator } from '../lazyOperator';
import { nodeNamer } from './faultRows';
import { describeFault } from './faultWords';

/** Ends one simulated failure or all of them. */
export const repair: Command = async ({ operator }, call) => {
  const core = await operator.get();
  await core.refresh();
  let id: string | undefined;
  if (call.by === 'apiCaller') {
    const args = call.args.allow('fault');
    id = args.has('fault') ? args.string('fault') : undefined;
  } else {
    const chosen = call.faultId === undefined ? await ask(operator) : { id: call.faultId };
    if (chosen === undefined) return;
    id = chosen.id;
  }
  for (const provider of findProviders(operator.faults(), id)) await core.faults.end(provider, id);
  await core.refresh();
};

/** The providers with this failure. If an API caller has started it without a cluster, it may not be listed: use `practice`. */
function findProviders(faults: readonly SimulatedFailure[], id: string | undefined): Iterable<ProviderName> {
  const found = faults.filter((active) => id === undefined || active.id === id).map(({ provider }) => provider);
  return new Set(found.length === 0 ? ['practice'] : found);
}

/** Undefined: there is no simulated failure, or the user cancelled. */
async function ask(operator: LazyOperator): Promise<{ readonly id: string | undefined } | undefined> {
  const faults = operator.faults();
  if (faults.length === 0) {
    void showInfo('There are no simulated failures.');
    return undefined;
  }
  const items = faults.map((active) => {
    const { label, description } = describeFault(active, nodeNamer(operator.snapshots(), active));
    return { label: `$(zap) ${label}`, description, id: active.id };
  });
  const everything = { label: '$(tools) End All', description: `${faults.length} active`, id: undefined };
  return await choose([everything, ...items], {
    title: 'End Simulated Failures',
  });
}
