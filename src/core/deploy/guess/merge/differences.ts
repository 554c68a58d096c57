/** Judges each field of an app by its desired, its last applied and its live text. It does no I/O, and writes no sentence. */
import { DEFAULT_SETTINGS, splitCommand, type AppSettings } from '../../../model/appSettings';
import { currentBuild, type PlannedApp } from '../../../model/keptPlan';
import { describeOrigin, seenFrom, type Origin } from '../../../model/origin';
import { REDIS_VARIABLE } from '../../../model/redis';
import { hasAddressMark, refersToStore } from '../plan/plan';
import { keyOf, KINDS, type Field } from './fields';
import { hashOf } from '../../../model/hash';
import { LastApplied } from './lastApplied';

/** What an app has now. */
export interface LiveApp {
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

export interface Difference extends Omit<Field, 'text'> {
  /** As in the files. Undefined: they no longer have it. */
  readonly text: string | undefined;
  /** The same with its addresses filled in. */
  readonly desired: string | undefined;
  readonly live: string | undefined;
  readonly lastApplied: LastApplied;
  readonly verdict: Verdict;
}

/** Version 0.5.0 copied these values as they were written. That the plan now replaces them is no edit of the files. */
const ONCE_COPIED = [{ name: 'SESSION_DRIVER', before: 'file', after: 'cookie' }];

function liveText({ kind, name }: Pick<Field, 'kind' | 'name'>, { config, settings }: LiveApp): string | undefined {
  if (kind === 'host') return settings.internalName ?? undefined;
  if (kind === 'health')
    return settings.healthCheck === DEFAULT_SETTINGS.healthCheck ? undefined : settings.healthCheck;
  return new Map(kind === 'value' ? Object.entries(config) : settings.commands.map(splitCommand)).get(name);
}

function leadsToStore({ kind, name, live }: Versions, { hasDatabase, hasRedis }: LiveApp): boolean {
  const isProvided = (hasDatabase && name === 'DATABASE_URL') || (hasRedis && name === REDIS_VARIABLE);
  return kind === 'value' && (isProvided || refersToStore(live ?? ''));
}

type Versions = Omit<Difference, 'verdict'>;

/** The plan offers these as new needs, or has only offered them. */
const isNotDue = ({ kind, name, live, isChosen }: Versions): boolean =>
  live === undefined && (!isChosen || kind === 'host' || (kind === 'command' && name !== 'web'));

/** An address follows the app's domains and certificates, of which the files know nothing. */
function isMovedAddress({ text = '', desired, live, lastApplied }: Versions): boolean {
  const isComparable = desired !== text && lastApplied.hasApplied(live);
  return hasAddressMark(text) && lastApplied.isLast(text) && !isComparable;
}

const isOnceCopied = ({ name, text, live, lastApplied }: Versions): boolean =>
  ONCE_COPIED.some(
    (each) => each.name === name && each.after === text && each.before === live && lastApplied.isLast(live),
  );

function judge(versions: Versions, liveApp: LiveApp, app: string, hasPlan: boolean): Verdict {
  const { kind, text, desired, live, lastApplied, isChosen } = versions;
  if (live === desired || isNotDue(versions) || isMovedAddress(versions) || isOnceCopied(versions)) return 'same';
  // Version 0.5.0 kept no hash of an internal name, which is at the end of the app's own.
  const isGiven =
    lastApplied.hasApplied(live) || (kind === 'host' && lastApplied.isNew && app.endsWith(`-${live ?? ''}`));
  if (text === undefined) return kind === 'command' && isGiven ? 'offer' : 'removed';
  if (leadsToStore(versions, liveApp)) return 'store';
  // Without a plan, it is unknown who has made the difference, or what an address was.
  if (!hasPlan) return hasAddressMark(text) ? 'same' : 'own';
  // On old agents, a new health path would first be tried on the release that still runs.
  return isGiven && isChosen && kind !== 'health' ? 'offer' : 'own';
}

/** It lists all that the files have or had. `fillIn` puts the addresses into a text. */
export function findDifferences(
  app: string,
  fields: readonly Field[],
  applied: PlannedApp | undefined,
  liveApp: LiveApp,
  fillIn: (text: string) => string,
): Difference[] {
  const hashes = applied?.hashes ?? {};
  const keys = new Set(fields.map(keyOf));
  const former = [...new Set(Object.keys(hashes).map((key) => key.replace(/^given\//, '')))].flatMap((key) => {
    const kind = KINDS.find((each) => key.startsWith(`${each}/`));
    return kind === undefined || keys.has(key)
      ? []
      : { kind, name: key.slice(kind.length + 1), text: undefined, source: '', isChosen: true };
  });
  return [...fields, ...former].map((field) => {
    const lastApplied = LastApplied.read(hashes, keyOf(field));
    const versions = {
      ...field,
      desired: field.text && fillIn(field.text),
      live: liveText(field, liveApp),
      lastApplied,
    };
    const isSettled = field.text === undefined && (lastApplied.isNew || field.kind === 'host');
    return { ...versions, verdict: isSettled ? 'same' : judge(versions, liveApp, app, applied !== undefined) };
  });
}

/** The key of the build that the files had when the user last decided. */
export const BUILD_KEY = 'build/';

export const hashOfBuild = (build: PlannedApp['build']): string =>
  hashOf(describeOrigin(build && { ...build, top: undefined }));

export interface BuildDifference {
  /** What the app is built from, seen from the folder. */
  readonly live: PlannedApp['build'];
  /** The user has been asked, and neither side has changed since. */
  readonly isDeclined: boolean;
}

/** What the app is built from, seen from the folder at `top` of its repository. */
export function liveBuild(
  applied: PlannedApp | undefined,
  origin: Origin | undefined,
  top: string | undefined,
): PlannedApp['build'] {
  const current = currentBuild(applied, origin);
  return current && seenFrom(current, top);
}

/** Undefined if the files build the same, or if nothing says what the app was built from. */
export function findOtherBuild(
  desired: PlannedApp['build'],
  top: string | undefined,
  applied: PlannedApp | undefined,
  origin: Origin | undefined,
): BuildDifference | undefined {
  if (applied === undefined && origin === undefined) return undefined;
  const live = liveBuild(applied, origin, top);
  if (describeOrigin(live) === describeOrigin(desired && { ...desired, top: live?.top })) return undefined;
  const isAsPlanned = describeOrigin(currentBuild(applied, origin)) === describeOrigin(applied?.build);
  return { live, isDeclined: isAsPlanned && applied?.hashes[BUILD_KEY] === hashOfBuild(desired) };
}
