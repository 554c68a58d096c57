/** Compares what the folder's files say with what an app runs with. It does no I/O, and writes no sentence. */
import { DEFAULT_SETTINGS, splitCommand, type AppSettings } from '../../model/appSettings';
import { currentBuild, type PlannedApp } from '../../model/keptPlan';
import { describeOrigin, seenFrom, type Origin } from '../../model/origin';
import { REDIS_VARIABLE } from '../../model/redis';
import { refersToStore } from '../plan/plan';
import { hashOf, keyOf, KINDS, Provenance, type Copy } from './copies';

/** What an app has now. */
export interface Running {
  readonly config: Readonly<Record<string, string>>;
  readonly settings: AppSettings;
  readonly origin?: Origin | undefined;
  readonly hasDatabase: boolean;
  readonly hasRedis: boolean;
}

/**
 * - `same`: nothing differs that the user needs to hear of.
 * - `offer`: the app has what the files once gave it, so an edit overwrites nothing of the user's.
 * - `own`: the app keeps what it has.
 * - `store`: the same, because the value leads to the app's data.
 * - `removed`: the files no longer have it, but the app keeps it.
 */
export type Verdict = 'same' | 'offer' | 'own' | 'store' | 'removed';

export interface Difference extends Omit<Copy, 'text'> {
  /** As in the files. Undefined: they no longer have it. */
  readonly text: string | undefined;
  /** The same with its addresses filled in. */
  readonly wanted: string | undefined;
  readonly now: string | undefined;
  readonly provenance: Provenance;
  readonly verdict: Verdict;
}

/** Version 0.5.0 copied these values as they were written. That the plan now replaces them is no edit of the files. */
const ONCE_COPIED = [{ name: 'SESSION_DRIVER', before: 'file', now: 'cookie' }];

function currentText({ kind, name }: Pick<Copy, 'kind' | 'name'>, { config, settings }: Running): string | undefined {
  if (kind === 'host') return settings.internalName ?? undefined;
  if (kind === 'health')
    return settings.healthCheck === DEFAULT_SETTINGS.healthCheck ? undefined : settings.healthCheck;
  return new Map(kind === 'value' ? Object.entries(config) : settings.commands.map(splitCommand)).get(name);
}

function leadsToStore({ kind, name, now }: Facts, { hasDatabase, hasRedis }: Running): boolean {
  const isProvided = (hasDatabase && name === 'DATABASE_URL') || (hasRedis && name === REDIS_VARIABLE);
  return kind === 'value' && (isProvided || refersToStore(now ?? ''));
}

type Facts = Omit<Difference, 'verdict'>;

/** The plan offers these as new needs, or has only offered them. */
const isNotDue = ({ kind, name, now, isChosen }: Facts): boolean =>
  now === undefined && (!isChosen || kind === 'host' || (kind === 'command' && name !== 'web'));

/** An address follows the app's domains and certificates, of which the files know nothing. */
function isMovedAddress({ text = '', wanted, now, provenance }: Facts): boolean {
  const isComparable = wanted !== text && provenance.hasGiven(now);
  return text.includes('\0') && provenance.isLast(text) && !isComparable;
}

const isOnceCopied = ({ name, text, now, provenance }: Facts): boolean =>
  ONCE_COPIED.some((each) => each.name === name && each.now === text && each.before === now && provenance.isLast(now));

function judge(facts: Facts, running: Running, app: string, hasPlan: boolean): Verdict {
  const { kind, text, wanted, now, provenance, isChosen } = facts;
  if (now === wanted || isNotDue(facts) || isMovedAddress(facts) || isOnceCopied(facts)) return 'same';
  // Version 0.5.0 kept no hash of an internal name, which is at the end of the app's own.
  const isGiven = provenance.hasGiven(now) || (kind === 'host' && provenance.isNew && app.endsWith(`-${now ?? ''}`));
  if (text === undefined) return kind === 'command' && isGiven ? 'offer' : 'removed';
  if (leadsToStore(facts, running)) return 'store';
  // Without a plan, it is unknown who has made the difference, or what an address was.
  if (!hasPlan) return text.includes('\0') ? 'same' : 'own';
  // On old agents, a new health path would first be tried on the release that still runs.
  return isGiven && isChosen && kind !== 'health' ? 'offer' : 'own';
}

/** It lists all that the files have or had. `fillIn` puts the addresses into a text. */
export function findDifferences(
  app: string,
  copies: readonly Copy[],
  planned: PlannedApp | undefined,
  running: Running,
  fillIn: (text: string) => string,
): Difference[] {
  const hashes = planned?.hashes ?? {};
  const keys = new Set(copies.map(keyOf));
  const former = [...new Set(Object.keys(hashes).map((key) => key.replace(/^given\//, '')))].flatMap((key) => {
    const kind = KINDS.find((each) => key.startsWith(`${each}/`));
    return kind === undefined || keys.has(key)
      ? []
      : { kind, name: key.slice(kind.length + 1), text: undefined, source: '', isChosen: true };
  });
  return [...copies, ...former].map((copy) => {
    const provenance = Provenance.read(hashes, keyOf(copy));
    const facts = { ...copy, wanted: copy.text && fillIn(copy.text), now: currentText(copy, running), provenance };
    const isSettled = copy.text === undefined && (provenance.isNew || copy.kind === 'host');
    return { ...facts, verdict: isSettled ? 'same' : judge(facts, running, app, planned !== undefined) };
  });
}

/** The key of the build that the files had when the user last decided. */
export const BUILD_KEY = 'build/';

export const hashOfBuild = (build: PlannedApp['build']): string =>
  hashOf(describeOrigin(build && { ...build, top: undefined }));

export interface BuildDifference {
  /** What the app is built from, seen from the folder. */
  readonly old: PlannedApp['build'];
  /** The user has been asked, and neither side has changed since. */
  readonly isDeclined: boolean;
}

/** Undefined if the files build the same, or if nothing says what the app was built from. */
export function findOtherBuild(
  wanted: PlannedApp['build'],
  top: string | undefined,
  planned: PlannedApp | undefined,
  origin: Origin | undefined,
): BuildDifference | undefined {
  if (planned === undefined && origin === undefined) return undefined;
  const current = currentBuild(planned, origin);
  const old = current && seenFrom(current, top);
  if (describeOrigin(old) === describeOrigin(wanted && { ...wanted, top: old?.top })) return undefined;
  const isAsPlanned = describeOrigin(current) === describeOrigin(planned?.build);
  return { old, isDeclined: isAsPlanned && planned?.hashes[BUILD_KEY] === hashOfBuild(wanted) };
}
