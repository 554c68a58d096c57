import type { ClusterSpec } from '../model/cluster';
import { priceOf } from '../model/cost';
import type { OperationContext, PlanPreview } from '../model/requests';
import type { Provider } from '../ports/provider';
import { renderPlanDocument } from './planDocument';
import { runPreflight, type Known } from './preflight';

/** Runs the preflight and renders the plan document from its results. */
export async function previewPlan(
  provider: Provider,
  spec: ClusterSpec,
  known: Known & { readonly steps?: readonly string[] },
  context: OperationContext,
): Promise<PlanPreview> {
  const { survey, verdicts, obstacles } = await runPreflight(provider, spec, known, context);
  const size = 'value' in survey.sizes ? survey.sizes.value.find(({ slug }) => slug === spec.sizeSlug) : undefined;
  const { hourly, monthly } = size === undefined ? { hourly: 0, monthly: 0 } : priceOf(size, spec.instances);
  const markdown = renderPlanDocument({
    spec,
    obstacles,
    verdicts,
    ...('value' in survey.account ? { account: survey.account.value } : {}),
    ...(size === undefined ? {} : { size }),
    ...(known.steps === undefined ? {} : { steps: known.steps }),
  });
  return { obstacles, markdown, hourly, monthly };
}
