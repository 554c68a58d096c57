/** The second token, with which a cluster moves its reserved IP. Only the nodes keep it: this computer has no use for it. */
import { required } from '../model/cluster/abilities';
import { readSettled } from './readReservedIp';
import { dnsRecordsStep } from '../provision/dnsRecords/dnsSteps';
import { ClusterError, ignoring, invalidInput } from '../model/errors';
import type { OperationContext } from '../model/cluster/requests';
import { tokenSecret } from '../model/cluster/secretKeys';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import { vendorWord, tokenRulesOf } from '../model/machines/providers';
import { clusterName } from '../model/cluster/names';
import type { ReservedIpMover, MoverState } from '../ports/nodes';
import { type Cloud, partOf } from '../ports/cloud';
import type { PlatformRun } from '../ports/platform';
import { unverified, type Run, type Step } from '../ports/step';
import type { OperatorParts } from '../operations/operatorParts';

export type ReservedIpTokenOperations = ReturnType<typeof createReservedIpTokenOperations>;

/** How long a node may take to learn that the token was given or withdrawn through another node. */
const LAG_MS = 3_000;

/** The API does not list the scopes of a token, so each scope is tested with a call. */
async function checkToken(run: Run, token: string, access: { readonly cloud: Cloud }): Promise<void> {
  const cloud = partOf(access, 'reservedIps');
  const { signal } = run;
  const { spec } = run.journal.data;
  const refuse = (cause: string): ClusterError =>
    invalidInput(`${cause} Create one in the cluster's team with ${tokenRulesOf(spec).reservedIpScopes}.`);
  if (token === (await run.secrets.get(tokenSecret(spec.provider))))
    throw refuse('This is your main token. It is not safe to store it on the nodes.');
  const ip = await readSettled(run);
  if (ip?.instanceId === undefined) {
    const message = 'The reserved IP is deleted or unassigned. Run Repair Cluster first.';
    throw invalidInput(message, 'repairCluster');
  }
  const forbidden = {
    firewalls: () => cloud.listFirewalls?.(signal),
    'SSH keys': () => cloud.listSshKeys?.(signal),
    domains: () => cloud.listDomains?.(signal),
  };
  try {
    for (const [what, read] of Object.entries(forbidden))
      if ((await read()?.catch(ignoring('tokenForbidden'))) !== undefined)
        throw refuse(`The token can read ${what}, so it is not safe to store it on the nodes.`);
    if ((await cloud.getReservedIp(ip.address, signal)) === undefined)
      throw refuse(`The token is for another team: it has no access to ${ip.address}.`);
    // Assigning the address to its current machine changes nothing, and the API checks the scope before it validates the request.
    await cloud.assignReservedIp(ip.address, ip.instanceId, signal).catch(ignoring('cloudRefused'));
  } catch (error) {
    if (ClusterError.is(error, 'tokenRejected')) throw refuse(`${vendorWord(spec)} rejects the token.`);
    throw ClusterError.is(error, 'tokenForbidden') ? refuse("The token can't move reserved IPs.") : error;
  }
}

const isRecorded = ({ journal }: Run, { hasToken, problem }: MoverState): boolean =>
  (journal.data.reservedIp?.movesByItself === true) === (hasToken && problem === undefined) &&
  journal.data.reservedIp?.tokenProblem === problem;

/** DNS records lead to the address only while it moves by itself. */
const recordSteps = (state: MoverState): Step[] => [
  {
    id: 'movesByItself',
    title: 'Update the records',
    observe: (run) => Promise.resolve(isRecorded(run, state)),
    apply: (run) =>
      run.journal.change(({ reservedIp }) => {
        if (reservedIp === undefined) return;
        reservedIp.movesByItself = state.hasToken && state.problem === undefined;
        reservedIp.tokenProblem = state.problem;
      }),
  },
  dnsRecordsStep,
];

const COMMAND = { title: 'the same command', remedy: 'refresh' } as const;

export function createReservedIpTokenOperations(parts: OperatorParts) {
  const { runner, deps } = parts;
  const change = async (
    clusterId: string,
    context: OperationContext,
    hasToken: boolean,
    apply: (run: Run, mover: ReservedIpMover) => Promise<void>,
  ): Promise<ClusterSnapshot> => {
    await runner.run({
      clusterId,
      context,
      activity: 'working',
      command: COMMAND,
      needsQuorum: true,
      changesNodes: hasToken,
      steps({ data }, platform) {
        const mover = required(platform, 'reservedIpMover');
        if (data.reservedIp === undefined) {
          const message = `Cluster ${clusterName(data)} has no reserved IP. Run Configure Platform to get one.`;
          throw invalidInput(message, 'configurePlatform');
        }
        const tell: Step = {
          id: 'addressToken',
          title: hasToken ? 'Check the token and give it to the nodes' : 'Remove the token from the nodes',
          observe: () => Promise.resolve(false),
          apply: (run) => apply(run, mover),
          verify: unverified, // The nodes have acknowledged it.
        };
        return [tell, ...recordSteps({ hasToken })];
      },
    });
    await deps.observer.refresh(clusterId);
    return parts.snapshotOf(clusterId);
  };
  return {
    /** @throws ClusterError invalidInput unless the token can move the reserved IP, and little else */
    give: (clusterId: string, token: string, context: OperationContext) =>
      change(clusterId, context, true, async (run, mover) => {
        const access = deps.withToken?.(run.journal.data.spec.provider, token);
        if (access === undefined) throw invalidInput('This provider does not use tokens.');
        await checkToken(run, token, access);
        await mover.give(run, { token, apiUrl: access.apiUrl });
      }),
    withdraw: (clusterId: string, context: OperationContext) =>
      change(clusterId, context, false, (run, mover) => mover.withdraw(run)),
  };
}

/**
 * Whether the cluster moves its address now. Brings the journal up to date: the token may have been revoked, or given or withdrawn on
 * another computer.
 */
export async function followMover({ runner }: OperatorParts, run: PlatformRun): Promise<boolean> {
  const read = async (): Promise<MoverState | undefined> =>
    await run.platform.reservedIpMover?.read(run).catch(() => undefined);
  let state = await read();
  if (state !== undefined && !isRecorded(run, state)) {
    await run.provider.clock.sleep(LAG_MS, run.signal);
    state = await read();
  }
  if (state === undefined) return false;
  if (!isRecorded(run, state)) {
    const context = { signal: run.signal, report: () => undefined };
    const steps = recordSteps(state);
    await runner
      .run({ clusterId: run.clusterId, context, activity: 'working', command: COMMAND, steps: () => steps })
      .catch((error: unknown) => run.log.debug(`${run.clusterId}: the token's state is not stored: ${String(error)}`));
  }
  return state.hasToken && state.problem === undefined;
}
