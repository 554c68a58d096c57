/** What a deploy says about the differences that it does not merge. Each is said once. */
import { joinNames } from '../../../model/format';
import { plannedApp, RULES_VERSION } from '../../../model/keptPlan';
import { describeOrigin } from '../../../model/origin';
import type { Note } from '../plan/plan';
import type { AppComparison, Comparison } from './compare';
import { keyOf } from './fields';
import { hashOf } from '../../../model/hash';
import { hashesOf, MAX_SHOWN } from './keptPlan';
import type { Answer } from './merge';
import { describeKept, titleOf } from './text';

/** Without a text, the user knows it already, so it only counts as shown. */
interface Notice {
  readonly hash: string;
  readonly text: string | undefined;
}

export interface Notices {
  /** Those that were not shown before. */
  readonly texts: readonly string[];
  /** The cluster remembers that these were shown. */
  readonly notes: readonly Note[];
  /** Only the workspace remembers these hashes, because the cluster must not learn of a value that was not sent. */
  readonly shownHere: readonly string[];
}

const describePostponed = (what: string, app: string): string =>
  `The files have changed ${what} of ${app}. To apply that, run Deploy This Folder in the window.`;

function aboutBuild({ app, build, desired }: AppComparison, answer: Answer): Notice[] {
  if (build?.isOffered !== true || answer !== 'postponed') return [];
  const hash = hashOf(describeOrigin(build.live) + describeOrigin(desired.planned.build));
  return [{ hash, text: describePostponed('the build', app) }];
}

function aboutFields({ app, differences, isNew, desired }: AppComparison, answer: Answer): Notice[] {
  return differences.flatMap((each) => {
    const { verdict, live, text } = each;
    if (verdict === 'same' || (verdict === 'offer' && answer === 'accepted')) return [];
    const hash = hashOf(JSON.stringify([app, keyOf(each), live, text]));
    if (verdict === 'offer')
      return { hash, text: answer === 'postponed' ? describePostponed(titleOf(each), app) : undefined };
    return { hash, text: isNew ? undefined : describeKept(app, each, desired.sources.has(each.name)) };
  });
}

/** The hashes have the form that version 0.5.0 kept in the cluster. */
function aboutEnvFiles({ app, desired, live }: AppComparison, isKnown: (hash: string) => boolean): Notice[] {
  const builtIn = new Set(
    desired.envFiles.flatMap(({ kind, values }) => (kind === 'publicValues' ? [...values.keys()] : [])),
  );
  return desired.envFiles.flatMap(({ kind, values, source }) => {
    // The build follows the file's public values, unless the configuration has them.
    const staysBehind = (name: string): boolean =>
      kind === 'publicValues' ? Object.hasOwn(live.config, name) : !builtIn.has(name);
    const all = [...values]
      .filter(([name]) => staysBehind(name))
      .map(([name, value]) => ({ name, value, hash: hashOf(`${name} ${JSON.stringify(value)}`) }));
    const news = all.filter(({ name, value, hash }) => !isKnown(hash) && value !== live.config[name]);
    const names = joinNames(news.map(({ name }) => name));
    const text = `${source} and ${app} differ in ${names}. Only Set App Configuration sends values from that file.`;
    return all.map((each) => ({ hash: each.hash, text: each === news[0] ? text : undefined }));
  });
}

function aboutDropped({ dropped, live }: Comparison): Note[] {
  return [...dropped.keys()].map((app) => {
    const data = live.existing.get(app)?.hasDatabase === true ? ' Its database is not moved to another app.' : '';
    return { text: `The folder no longer deploys ${app}.${data} If it is not needed, run Destroy App.`, source: '' };
  });
}

export function listNotices(
  comparison: Comparison,
  answer: Answer,
  shownHere: readonly string[],
  hasUser: boolean,
): Notices {
  const { desired, lastApplied, pending, apps } = comparison;
  const shown = new Set([...(lastApplied?.shownWithValues ?? lastApplied?.shown ?? []), ...shownHere]);
  const wasShown = (hash: string): boolean => shown.has(hash);
  // Version 0.4.0 kept no list of what it had shown.
  const isPlanSeen = pending !== undefined || plannedApp(lastApplied, desired.plan.app) === undefined;
  const dropped = aboutDropped(comparison);
  // A program can't be asked whether a service was renamed, so it always hears of an app that keeps its old code.
  const isDue = (note: Note): boolean => !hashesOf(note).every(wasShown) || (!hasUser && dropped.includes(note));
  const hasSameRules = lastApplied?.notesVersion === RULES_VERSION;
  const ofFiles = desired.notes.filter(({ isOfNewRule }) => hasSameRules || isOfNewRule !== true);
  const notes = [...dropped, ...(isPlanSeen ? [] : ofFiles)];
  const notices = apps.flatMap((app) => [
    ...aboutBuild(app, answer),
    ...aboutFields(app, answer),
    ...aboutEnvFiles(app, (hash) => isPlanSeen || wasShown(hash)),
  ]);
  return {
    texts: [
      ...notices.filter(({ hash }) => !wasShown(hash)).flatMap(({ text }) => text ?? []),
      ...notes.filter(isDue).map(({ text }) => text),
    ],
    notes,
    shownHere: [...new Set([...shownHere, ...notices.map(({ hash }) => hash)])].slice(-MAX_SHOWN),
  };
}
