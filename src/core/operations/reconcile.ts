/** Decides whether the journal or the cluster's roster is newer. Clocks are not compared. */
import { ClusterError, invalidInput } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import { createsMachines, isPublic } from '../model/machines/providers';
import type { PlatformRun } from '../ports/platform';
import type { RosterStore, RosterView } from '../ports/access';
import type { Run } from '../ports/step';
import { ensureSameAccount } from '../provision/account';
import { isClaimed } from '../servers/checkServers';
import { findMissingMachines, mergeRecords, namesOf, type Evidence } from './mergeRecords';
import { checksumOf, parseRoster, rosterText, sharedFieldsOf, type SharedFields } from './sharedFields';

/** Undefined for a cluster that only this computer can reach, or that has nowhere to keep a roster. */
export const rosterStoreOf = ({ journal: { data }, platform }: PlatformRun): RosterStore | undefined =>
  isPublic(data.spec) && data.isFormed === true ? platform.roster : undefined;

/**
 * Stores the roster if the journal is newer. Resolves with the fields to set in the journal, or with undefined if there is nothing to set.
 * The journal must have been read before `view`.
 */
export async function reconcile(
  run: Run,
  view: RosterView,
  store: (revision: number, text: string) => Promise<unknown>,
): Promise<Partial<Journal> | undefined> {
  const here = run.journal.data;
  const { revision = 0, text } = view.roster ?? {};
  const theirs = text === undefined ? undefined : parseRoster(text, here);
  const newest = await chooseNewest(run, view, theirs);
  if (newest === undefined) return undefined;
  const sha256 = checksumOf(newest);
  const isStored = theirs !== undefined && sha256 === checksumOf(theirs);
  if (!isStored) await store(revision + 1, rosterText(newest));
  const agreed = { revision: isStored ? revision : revision + 1, sha256 };
  const isKnown =
    here.agreed?.revision === agreed.revision &&
    [here.agreed.sha256, checksumOf(here)].every((each) => each === sha256);
  return isKnown ? undefined : { ...sharedFieldsOf(newest), agreed };
}

async function chooseNewest(run: Run, view: RosterView, theirs?: SharedFields): Promise<SharedFields | undefined> {
  const here = run.journal.data;
  const { agreed } = here;
  // An outdated computer must not be the first to store its list.
  const isExact = hasAllMembers(here, view) && here.nodes.length === view.members.length;
  if (theirs === undefined) return view.isCurrent && isExact ? here : undefined;
  const isAhead = hasAllMembers(here, view) && !hasAllMembers(theirs, view);
  const isUnchangedHere = agreed?.sha256 === checksumOf(here);
  if (isUnchangedHere && (view.roster?.revision ?? 0) > agreed.revision && !isAhead) return theirs;
  if (!view.isCurrent) return undefined;
  return [agreed?.sha256, checksumOf(here)].includes(checksumOf(theirs)) ? here : await merge(run, view, theirs);
}

function hasAllMembers({ nodes, nodeChange }: SharedFields, { members }: RosterView): boolean {
  const known = [...nodes, nodeChange?.leaving].map((node) => node?.privateAddress);
  return members.every((address) => known.includes(address));
}

/** Both have changed, or the journal has never agreed with the roster. The members and the machines that exist decide. */
async function merge(run: Run, view: RosterView, theirs: SharedFields): Promise<SharedFields> {
  const here = withRostersReservedIp(run.journal.data, theirs);
  const stored = { ...here, ...theirs };
  const isComplete = hasAllMembers(here, view);
  const isBehind = !isComplete && hasAllMembers(theirs, view);
  const evidence: Evidence = {
    // A journal that is plainly behind needs no token to catch up.
    exists: async (id) => !isBehind && (await machineExists(run, [here, stored], id)),
    isHereComplete: () => Promise.resolve(isComplete),
  };
  try {
    return await mergeRecords(here, stored, evidence);
  } catch (error) {
    // This code means that the roster lacks something that the journal has.
    if (!ClusterError.is(error, 'invalidInput')) throw error;
    const onlyStored = await findMissingMachines(stored, here, evidence);
    if (onlyStored.length === 0) return run.journal.data;
    const onlyHere = await findMissingMachines(here, stored, evidence);
    throw invalidInput(
      `The nodes were changed on two computers: this one has ${namesOf(onlyHere, here)}, and the cluster's list has ${namesOf(onlyStored, here)}. ` +
        'Run "docker node inspect" on a node to see which are members, delete the other machines, then try again.',
    );
  }
}

/** If the two have different addresses, the journal's is only named at a destroy, if it still exists. */
function withRostersReservedIp(here: Journal, { reservedIp }: SharedFields): Journal {
  const own = here.reservedIp?.address;
  if (reservedIp === undefined || own === undefined || own === reservedIp.address) return here;
  return { ...here, reservedIp, otherReservedIps: [...(here.otherReservedIps ?? []), own] };
}

async function machineExists(run: Run, journals: readonly Journal[], id: number): Promise<boolean> {
  if (!createsMachines(run.journal.data.spec)) {
    const node = journals.flatMap(({ nodes }) => nodes).find(({ instanceId }) => instanceId === id);
    return await isClaimed(run, node?.login);
  }
  await ensureSameAccount(run); // With another team's token every machine looks deleted.
  return (await run.provider.cloud.getMachine(id, run.signal)) !== undefined;
}
