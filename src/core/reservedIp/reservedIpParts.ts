import { isFormerName, renameStep } from './reservedIpSteps';
import { findBetterHolder, moveIfLost } from './moveReservedIp';
import { obtainReservedIp } from './obtainReservedIp';
import { holderOf, readSettled } from './readReservedIp';
import { ClusterError } from '../model/errors';
import { wildcardDomain } from '../model/cluster/names';
import { machineWord } from '../model/machines/providers';
import { readDomain } from '../ssh/readDomain';
import type { Findings, Part } from '../ports/nodes';
import type { Settings } from '../ports/admin';
import type { Run } from '../ports/step';

const missing = (what: string): Findings => ({ missing: [what], left: [] });
const left = (why: string): Findings => ({ missing: [], left: [why] });
const NOTHING: Findings = { missing: [], left: [] };

async function findLoss(run: Run): Promise<Findings> {
  const { reservedIp, reservedIpRequest, domain } = run.journal.data;
  if (reservedIpRequest !== undefined) return missing('the reserved IP, whose creation was interrupted');
  if (reservedIp === undefined) return NOTHING;
  const { address } = reservedIp;
  const ip = await readSettled(run);
  if (ip === undefined) {
    const names = domain === wildcardDomain(address) ? '; all apps get new sslip.io names' : '';
    return missing(`a reserved IP in place of ${address}, which was deleted${names}`);
  }
  const holder = holderOf(run, ip);
  if (ip.instanceId !== undefined && holder === undefined) {
    return left(
      `The reserved IP ${address} is assigned to another ${machineWord(run.journal.data.spec)}. To get it back, unassign it in the control panel and run Repair Cluster again.`,
    );
  }
  if ((await findBetterHolder(run, ip)) !== undefined) {
    const now = holder === undefined ? 'it is unassigned' : `${holder.name} does not serve it`;
    return missing(`the reserved IP ${address} on a node with a router: ${now}`);
  }
  return holder === undefined ? left(`The reserved IP ${address} is unassigned, and no node is powered on.`) : NOTHING;
}

export const reservedIpPart: Part = {
  id: 'reservedIp',
  title: 'Restore the reserved IP',
  needsQuorum: false,

  find: (run) =>
    findLoss(run).catch((error: unknown) => {
      if (!ClusterError.is(error, 'tokenForbidden')) throw error;
      return left(`Can't check the reserved IP. ${error.message}`);
    }),

  async restore(run) {
    await obtainReservedIp(run);
    await moveIfLost(run);
  },
};

/** After a new address: the domain and the DNS records may still have the old one. */
export const reservedIpNamePart = (settings: Settings | undefined): Part => ({
  id: 'reservedIpName',
  title: 'Point the domain to the new reserved IP',
  needsQuorum: true,

  async find(run) {
    if (run.journal.data.reservedIp?.replaces === undefined) return NOTHING;
    const what = isFormerName(run, await readDomain(run)) ? 'the sslip.io name' : 'the DNS records';
    return missing(`${what} of the new reserved IP`);
  },

  restore: (run) => renameStep(settings).apply(run),
});
