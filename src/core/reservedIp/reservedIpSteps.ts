import { dnsRecordsStep } from '../provision/dnsRecords/dnsSteps';
import { ClusterError } from '../model/errors';
import { wildcardDomain } from '../model/cluster/names';
import { WITHOUT_RESERVED_IP } from '../model/cluster/reservedIp';
import { readDomain } from '../ssh/readDomain';
import { runPlan } from '../steps/runPlan';
import type { Settings } from '../ports/admin';
import { record, unverified, type Run, type Step } from '../ports/step';
import { moveAway, moveIfLost } from './moveReservedIp';
import { obtainReservedIp } from './obtainReservedIp';

/** `apply` checks the account first and waits for its result, so it runs each time. */
const addressStep = (id: string, title: string, apply: Step['apply']): Step => ({
  id,
  title,
  needs: 'reservedIps',
  observe: () => Promise.resolve(false),
  apply,
  verify: unverified,
});

/** Used when the user explicitly asks for a reserved IP, so a refusal is an error. */
export const reservedIpStep = addressStep('reservedIp', 'Create the reserved IP', obtainReservedIp);

/** For a setup, which goes on without a reserved IP if the token or the account allows none. */
export const optionalReservedIpStep: Step = {
  ...reservedIpStep,
  // The cluster forms after this step. If it has gone on without an address, its domain would not point to a later one.
  observe: ({ journal: { data } }) =>
    Promise.resolve(
      data.isFormed === true &&
        data.domain !== undefined &&
        data.reservedIp === undefined &&
        data.reservedIpRequest === undefined,
    ),
  async apply(run) {
    try {
      await obtainReservedIp(run);
    } catch (error) {
      if (!ClusterError.is(error, 'tokenForbidden', 'cloudRefused')) throw error;
      run.log.warn(`${run.clusterId}: ${error.message}`);
      if (run.journal.data.reservedIp !== undefined) return; // The tree says what is wrong with it.
      const cause = error.code === 'tokenForbidden' ? 'the token lacks the reserved_ip scopes.' : error.message;
      await record(run, {
        reservedIpProblem: `The cluster has no reserved IP: ${cause} ${WITHOUT_RESERVED_IP} Run Configure Platform to get one, or to continue without one.`,
      });
    }
  },
};

/** The address is needed for the domain, and so comes before the routers. They may run on some nodes only. */
export const placeReservedIpStep = (settings: Settings | undefined): Step =>
  addressStep('placeReservedIp', 'Point the reserved IP to a router', async (run) => {
    await moveIfLost(run).catch(async (error: unknown) => {
      if (!ClusterError.is(error, 'tokenForbidden')) throw error;
      await record(run, { reservedIpProblem: `The reserved IP can't be moved. ${error.message}` });
    });
    if (run.journal.data.reservedIp?.replaces !== undefined) await renameStep(settings).apply(run);
  });

/** Run before a node leaves. Its successor may have the address when the change is resumed. */
export const leaveReservedIpStep = (name: string): Step => ({
  ...addressStep(`${name}.leaveReservedIp`, `Move the reserved IP away from ${name}`, async (run) => {
    await moveAway(run, name);
    await moveIfLost(run);
  }),
  observe: ({ journal: { data } }) =>
    Promise.resolve(data.nodeChange?.leaving?.instanceId !== data.nodes.find((node) => node.name === name)?.instanceId),
});

/** Whether the domain is the sslip.io name of a reserved IP that the cluster has lost. Another customer may get that address. */
export const isFormerName = ({ journal }: Run, domain: string | undefined): boolean =>
  journal.data.reservedIp?.replaces?.some((address) => wildcardDomain(address) === domain) === true;

/** Gives the platform the sslip.io name of its reserved IP if its domain `isOutdated`, and corrects its DNS records. */
export const renameStep = (settings: Settings | undefined, isOutdated = isFormerName): Step =>
  addressStep('nameOfReservedIp', 'Derive the domain from the reserved IP', async (run) => {
    const { reservedIp } = run.journal.data;
    if (reservedIp === undefined) return;
    const domain = wildcardDomain(reservedIp.address);
    const steps = isOutdated(run, await readDomain(run)) ? (settings?.steps({ domain }) ?? []) : [];
    await runPlan([...steps, dnsRecordsStep], run, { ownsSteps: false, onProgress: () => undefined });
    await run.journal.change((journal) => delete journal.reservedIp?.replaces);
  });
