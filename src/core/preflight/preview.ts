import type { ClusterSpec } from '../model/cluster/cluster';
import { priceOf } from '../model/machines/cost';
import { listPorts } from '../model/network';
import type { OperationContext, PlanPreview } from '../model/cluster/requests';
import { offers } from '../ports/cloud';
import type { Provider } from '../ports/provider';
import { renderPlanDocument } from './planDocument';
import { runPreflight, type Known } from './preflight';
import { lacksReservedIp } from './reservedIpRules';
import { renderServersPlan } from './serversPlan';

/** Runs the preflight and renders the plan document from its results. */
export async function previewPlan(
  provider: Provider,
  spec: ClusterSpec,
  known: Known & { readonly steps?: readonly string[] },
  context: OperationContext,
): Promise<PlanPreview> {
  const { survey, servers, verdicts, obstacles } = await runPreflight(provider, spec, known, context);
  const { account, sizes } = survey ?? {};
  const size = sizes && 'value' in sizes ? sizes.value.find(({ slug }) => slug === spec.sizeSlug) : undefined;
  const texts = known.platform.planning.describe(spec);
  const ports = known.platform.ports.public;
  const facts = {
    spec: lacksReservedIp(verdicts) ? { ...spec, reservedIp: false } : spec,
    obstacles,
    verdicts,
    texts,
    ports,
    size,
    account: account && 'value' in account ? account.value : undefined,
    onComputer: provider.computer?.describe(spec.instances),
    steps: known.steps ?? [],
  };
  const markdown = servers === undefined ? renderPlanDocument(facts) : renderServersPlan(facts, servers);
  const canClosePorts = spec.installPlatform && spec.stepByStep !== true && offers(provider.cloud, 'firewalls');
  return {
    obstacles,
    markdown,
    ...(size === undefined ? { hourly: 0, monthly: 0 } : priceOf(size, spec.instances, spec)),
    ...(canClosePorts && { ports: { list: listPorts(ports), purpose: texts.portUse.inQuestion } }),
    ...(servers?.networkChoice && { networkChoice: servers.networkChoice }),
    isPlatformRuledOut: verdicts.some(({ rulesOutPlatform }) => rulesOutPlatform === true),
  };
}
