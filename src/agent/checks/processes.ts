/** Where the processes of an app's current release run, and how their nodes are asked. */
import type { IncomingMessage } from 'node:http';
import * as v from 'valibot';
import type { Container, Member } from '../../protocol';
import { AppName } from '../../protocol/schemas';
import type { Agent } from '../apps/agent';
import { askPeer } from '../cluster/peers';
import type { AppRecord } from '../cluster/appRecord';
import { SECOND } from '../system/timing';

/** `withOthers` also asks for the files that have no known format. */
export const ReleaseQuery = v.object({ app: AppName, version: v.number(), withOthers: v.optional(v.boolean()) });
type ReleaseQuery = v.InferOutput<typeof ReleaseQuery>;

export const releaseOf = ({ name, releases }: AppRecord): ReleaseQuery => ({
  app: name,
  version: releases[0]?.version ?? 0,
});

/** The processes of the previous release still run for some seconds, and say nothing about this one. */
export const selectProcesses = (containers: readonly Container[], { app, version }: ReleaseQuery): Container[] =>
  containers.filter((each) => each.app === app && each.version === version && each.state !== 'stopping');

export const processesOn = ({ peers }: Agent, address: string, app: AppRecord): Container[] =>
  selectProcesses(peers.lastReport(address)?.containers ?? [], releaseOf(app));

/** The nodes that have processes of the release, or may have some because only their agent is silent. */
export const nodesOfRelease = (agent: Agent, app: AppRecord): Pick<Member, 'address' | 'hostname'>[] =>
  agent.view.known.members.filter(({ address, state }) =>
    agent.peers.answers(address) ? processesOn(agent, address, app).length > 0 : address !== '' && state !== 'down',
  );

/** File names are the app's own, so they are not in the report that any program on the private network can read. */
export const askNode = (
  { view }: Agent,
  address: string,
  path: '/data' | '/copyData',
  query: ReleaseQuery,
  signal?: AbortSignal,
): Promise<IncomingMessage> =>
  askPeer(
    address,
    path,
    { query: JSON.stringify(query) },
    {
      headers: { authorization: view.known.state.cluster?.secret ?? '' },
      idleMs: 30 * SECOND,
      ...(signal && { signal }),
    },
  );
