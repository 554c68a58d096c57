import { type ProviderName, isSimulated, providerTitle, PROVIDER_NAMES } from '../../core/model/machines/providers';
import { choose } from '../dialogs';
import type { LazyOperator } from '../lazyOperator';
import { resolveTarget, type Call } from '../target';

/** The practice cloud of the clicked cluster. Asks only if clusters run in both. Undefined: the user cancelled. */
export async function findPracticeCloud(
  operator: LazyOperator,
  { target }: Call & { by: 'user' },
): Promise<ProviderName | undefined> {
  const clicked = target && operator.find(target.clusterId)?.provider;
  if (clicked !== undefined) return clicked;
  const clusters = operator.snapshots().filter(isSimulated);
  const providers = [...new Set(clusters.map(({ provider }) => provider))];
  if (providers.length < 2) return providers[0] ?? 'practice';
  const items = providers.map((provider) => ({ label: providerTitle({ provider }), provider }));
  return (await choose(items, { title: 'Which practice cloud do you want to use?' }))?.provider;
}

/** The argument `provider` of an API caller, or the provider of its `cluster`. */
export async function readProvider(operator: LazyOperator, call: Call & { by: 'apiCaller' }): Promise<ProviderName> {
  const found = call.args.has('cluster') ? await resolveTarget(operator, call, { question: '' }) : undefined;
  return found?.cluster.provider ?? call.args.oneOf('provider', PROVIDER_NAMES, 'practice');
}
