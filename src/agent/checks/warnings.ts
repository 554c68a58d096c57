/** The warnings in an app's record: storing, reading and dismissing them. */
import { isDeepStrictEqual } from 'node:util';
import { isAboutData, OTHER_FILES, withoutDismissed, type AppWarning } from '../../core/model/apps/checks';
import { formatUtc } from '../../core/model/apps/jobs';
import type { Input } from '../../protocol';
import type { ChecksRecord, Finding } from '../../protocol/checks';
import { updateApp, type AppRecord } from '../cluster/appRecord';
import { describeHolders, namingOf } from '../cluster/connectionHolders';
import { AgentError } from '../errors';
import { DAY } from '../system/timing';
import { releaseOf } from './processes';

const MAX_DISMISSED = 50;
/** Every node reads the record every few seconds. Warnings that are dismissed don't take these places. */
const MAX_OF_KIND = 5;

export const roomForDismissals = (app: AppRecord): number => MAX_DISMISSED - checksOf(app).dismissed.length;

export const limitOfKind = ({ dismissed }: ChecksRecord, kind: string): number =>
  MAX_OF_KIND + dismissed.filter((each) => each.kind === kind && each.subject !== undefined).length;

/** What was found in an earlier release no longer counts. */
export function checksOf(app: AppRecord): ChecksRecord {
  const { version } = releaseOf(app);
  const { checks } = app;
  return checks?.version === version
    ? checks
    : { version, findings: [], isPageSettled: false, dismissed: checks?.dismissed ?? [] };
}

const covers = (dismissal: ChecksRecord['dismissed'][number], { kind, subject }: Pick<Finding, 'kind' | 'subject'>) =>
  dismissal.kind === kind && (dismissal.subject ?? subject) === subject;

/** The subject is the time, so a dismissal ends with this maintenance. */
function warnIfStillClosed({ modes }: AppRecord): Finding[] {
  const since = modes?.maintenance?.since;
  if (since === undefined || Date.now() - since < DAY) return [];
  const subject = `since ${formatUtc(since)}`;
  const text = `The site has been closed for maintenance ${subject}, and its jobs and workers are paused. To open it, turn Maintenance off in App Settings.`;
  return [{ kind: 'stillClosed', subject, text }];
}

export const hasDismissed = (app: AppRecord, finding: Pick<Finding, 'kind' | 'subject'>): boolean =>
  checksOf(app).dismissed.some((one) => covers(one, finding));

/** Files of other formats are never stored as findings. Their dismissals are listed, so that the user can take them back. */
const listDismissedFiles = (app: AppRecord): Finding[] =>
  checksOf(app).dismissed.flatMap(({ kind, subject = '/' }) =>
    kind === OTHER_FILES
      ? { kind, subject, text: `A change erases what the app has written to ${subject}, without a question.` }
      : [],
  );

const withHolders = ({ holders, ...finding }: Finding, seen: readonly AppRecord[]): Finding =>
  holders === undefined
    ? finding
    : { ...finding, text: `${finding.text} The connections were held by ${describeHolders(holders, namingOf(seen))}.` };

/** The texts name only the apps that the reader has `seen`. */
export const warningsOf = (app: AppRecord, seen: readonly AppRecord[] = [app]): AppWarning[] =>
  [
    ...checksOf(app).findings.map((each) => withHolders(each, seen)),
    ...listDismissedFiles(app),
    ...warnIfStillClosed(app),
  ].map((each) => (hasDismissed(app, each) ? { ...each, isDismissed: true } : each));

export const hasDataAtRisk = (app: AppRecord): boolean => withoutDismissed(warningsOf(app)).some(isAboutData);

export const mayHaveData = (app: AppRecord): boolean =>
  withoutDismissed(warningsOf(app)).some((each) => isAboutData(each) || each.kind === 'unchecked');

/** Replaces the findings of these kinds, unless `app` has got another release meanwhile. */
export const storeFindings = (
  app: AppRecord,
  kinds: readonly string[],
  found: readonly Finding[],
  more: Partial<Pick<ChecksRecord, 'isPageSettled'>> = {},
): Promise<AppRecord> =>
  updateApp(app.name, (record) => {
    if (record.releases[0]?.id !== app.releases[0]?.id) return record;
    const old = checksOf(record);
    const limited = kinds.flatMap((kind) =>
      found.filter((each) => each.kind === kind).slice(0, limitOfKind(old, kind)),
    );
    const findings = [...old.findings.filter(({ kind }) => !kinds.includes(kind)), ...limited];
    const checks = { ...old, ...more, findings: findings.sort((a, b) => a.kind.localeCompare(b.kind)) };
    return isDeepStrictEqual(checks, old) ? record : { ...record, checks };
  });

export const dismissWarning = ({ app, isDismissed, ...dismissal }: Input<'dismissWarning'>): Promise<unknown> =>
  updateApp(app, (record) => {
    const checks = checksOf(record);
    const { kind, subject } = dismissal;
    const others = checks.dismissed.filter((each) =>
      subject === undefined ? each.kind !== kind : !covers(each, { kind, subject }),
    );
    if (isDismissed && others.length >= MAX_DISMISSED)
      throw new AgentError(
        'invalidInput',
        `${app} has ${MAX_DISMISSED} dismissed warnings, which is the limit. Dismiss all of one kind instead.`,
      );
    return { ...record, checks: { ...checks, dismissed: isDismissed ? [...others, dismissal] : others } };
  });
