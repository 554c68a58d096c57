import type { ConfigChanges } from '../../../core/model/cluster/apps';
import { joinNames } from '../../../core/model/format';
import { looksLikeTime } from '../clients/controller';
import { configKeyProblem, configValueProblem, OTHER_TIME_FORMATS } from './appRules';

/** The rules for an app's configuration as a whole. Messages name variables, never values: they may be secrets. */

export type Config = Readonly<Record<string, string>>;

/** The controller writes all variables into one line of a Dockerfile. Docker drops a longer line without an error. */
const MAX_LINE_BYTES = 65_535;
/** The controller adds the release to the line. Its number grows. */
const LATE_RELEASE = 'v99999';

/** The bytes of the controller's `ENV` line. */
function lineBytes(app: string, config: Config): number {
  const all = Object.entries({ ...config, DEIS_APP: app, DEIS_RELEASE: LATE_RELEASE });
  return all.reduce((sum, [name, value]) => sum + ` ${name}=""`.length + escapedLength(value), 'ENV'.length);
}

/** With Python's escapes: `\"`, `\n`, `\xe9`, `\u20ac`, `\U0001f680`. */
const escapedLength = (value: string): number =>
  value.replace(/[^ -~]|["\\]/gu, (character) => {
    if (/["\\\t\n\r]/.test(character)) return '..';
    return '.'.repeat(character.length > 1 ? 10 : character > '\u00FF' ? 6 : 4);
  }).length;

function sizeProblem(app: string, config: Config, advice = 'Remove or shorten one.'): string | undefined {
  const bytes = lineBytes(app, config);
  if (bytes <= MAX_LINE_BYTES) return undefined;
  const longest = Object.entries(config)
    .sort(([, a], [, b]) => b.length - a.length)
    .slice(0, 3)
    .map(([name, value]) => `${name} (${value.length} characters)`);
  return `The variables of ${app} take ${bytes} bytes in total, but the limit is ${MAX_LINE_BYTES}. Above that limit, the app would start without any variables. The longest: ${longest.join(', ')}. ${advice}`;
}

/**
 * The variables that the controller reads back from its database as dates or times, on which each release fails. A release works if
 * its own request has their values.
 */
export const timesOf = (config: Config): Config =>
  Object.fromEntries(Object.entries(config).filter(([, value]) => looksLikeTime(value)));

function timeProblem(
  app: string,
  config: Config,
  advice = `Run Set App Configuration to remove it, or to write it ${OTHER_TIME_FORMATS}.`,
): string | undefined {
  const names = Object.keys(timesOf(config));
  if (names.length === 0) return undefined;
  return `Deis can't release ${app} with a value that looks like a date or a time: ${joinNames(names)}. ${advice}`;
}

/** Why a release with this configuration would fail, or run without it. `advice` replaces the advice to change it. */
export const configProblem = (app: string, config: Config, advice?: string): string | undefined =>
  timeProblem(app, config, advice) ?? sizeProblem(app, config, advice);

export const applyChanges = (config: Config, changes: ConfigChanges): Config =>
  Object.fromEntries(
    Object.entries({ ...config, ...changes }).filter((entry): entry is [string, string] => entry[1] !== null),
  );

/** To remove or shorten values is always allowed, so that a broken configuration can be repaired step by step. */
export function changeProblem(app: string, before: Config, changes: ConfigChanges): string | undefined {
  const old = new Map(Object.entries(before));
  const growing = Object.entries(changes).filter(
    ([name, value]) => !old.has(name) || (value !== null && value.length >= (old.get(name) ?? '').length),
  );
  for (const [name, value] of growing) {
    const problem = configKeyProblem(name) ?? configValueProblem(value ?? '', name);
    if (problem !== undefined) return problem;
  }
  const added = growing.filter(([, value]) => value !== null);
  if (added.length === 0) return undefined;
  const after = applyChanges(before, changes);
  const replacesTimes = added.every(([name]) => looksLikeTime(old.get(name) ?? ''));
  return replacesTimes ? sizeProblem(app, after) : configProblem(app, after);
}
