import type { Agent } from '../apps/agent';
import { addressesOf } from '../cluster/clusterView';
import type { State } from '../cluster/state';
import type { OwnCertificates } from '../https/ownCertificates';
import { readNodeKind } from '../limits/budget';
import { planCalls } from '../router/calls';
import { withMissedGates } from '../router/gates';
import { parseRotation, PROCESS_MAP } from '../router/processMap';
import { allNames, planRoutes } from '../router/routes';
import { findTrustedBridge } from '../router/trustedNetworks';
import { readIfPresent } from '../system/files';

/** The processes that the running router uses. Its file names no release, so they count as the current one's. A reboot deletes the file. */
async function readRouted({ apps }: State) {
  const text = (await readIfPresent(PROCESS_MAP)) ?? '';
  return apps.flatMap(({ name: app, releases }) =>
    parseRotation(text, app).map((server) => ({
      ...server,
      app,
      type: 'web',
      number: 0,
      version: releases[0]?.version ?? 0,
      state: 'up' as const,
    })),
  );
}

/**
 * Gives the work of the router's loop. An unreachable node keeps its routes until Swarm also reports it as down, because its agent may only be
 * restarting. That includes the routes from before this agent's start. HAProxy's checks decide meanwhile.
 */
export async function keepRoutes(
  { view, peers, router, news }: Agent,
  certificates: Pick<OwnCertificates, 'plan'>,
): Promise<() => Promise<void>> {
  const hasFront = readNodeKind() === 'local';
  let inherited = await readRouted(view.known.state);
  return async () => {
    if (router.served === undefined && !peers.hasAskedAll) return;
    const forgotten = peers.forgetIfCutOff();
    // With a quorum, only the other agents are away.
    if (!view.hasQuorum) inherited = inherited.filter(({ address }) => !forgotten.includes(address));
    const { members, state } = view.known;
    const present = members.filter((member) => member.state !== 'down' || peers.answers(member.address));
    const nodes = addressesOf(present).map((address) => ({
      address,
      containers: peers.lastReport(address)?.containers ?? inherited.filter((each) => each.address === address),
    }));
    const dockerStarts = nodes.flatMap(({ address }) => peers.lastReport(address)?.dockerStart ?? []);
    const reports = peers.living.flatMap((address) => peers.lastReport(address) ?? []);
    const routing = planRoutes({ ...state, apps: withMissedGates(state.apps, reports) }, nodes);
    await router.serve({
      ...routing,
      hasFront,
      calls: planCalls(state.apps),
      bridge: await findTrustedBridge(routing.trustedProxies),
      tls: certificates.plan(routing.routes.flatMap(allNames)),
    });
    if (dockerStarts.join() === router.dockerStarts.join()) return;
    router.dockerStarts = dockerStarts;
    news.announce();
  };
}
