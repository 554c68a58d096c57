/** Hides an app's values in what the app has printed, before that leaves the agent in a message or in the progress of a change. */
import { isDeepStrictEqual } from 'node:util';
import type { Hide } from '../../../core/hiding/mask';
import { diagnose } from '../../../core/deploy/diagnosis/diagnose';
import type { AppFacts, Diagnosis, Source } from '../../../core/deploy/diagnosis/rule';
import { hideInCause } from '../../../core/hiding/hideInCause';
import { hideGivenValues, MAX_TEXT, type EnvVariable } from '../../../core/hiding/hideValues';
import type { AppRecord } from '../../cluster/appRecord';
import type { ReleaseData } from '../../cluster/releaseRecord';
import type { State } from '../../cluster/state';
import { AgentError } from '../../errors';
import { factsOf } from './appFacts';
import { withDatabase } from './databaseVariables';
import { hidingOf, withoutPlainValues } from './readableValues';

/** Each search goes through all values, so the lines that come within this time are searched together. */
const BATCH_MS = 100;

/** What is needed to report on the output of a release. */
export interface Printer {
  readonly facts: AppFacts;
  readonly hide: Hide;
  /** After any other change, the editor knows neither the app's facts nor what the change rules out. */
  readonly isDeploy: boolean;
}

/** The app's name and its addresses stay readable, although they are often a part of a value. `more` are hidden too. */
export function printerOf(state: State, app: AppRecord, data: ReleaseData, more: readonly EnvVariable[] = []): Printer {
  const ofRecord = factsOf(state, app);
  const release = data.build?.releaseCommand;
  const commands = release === undefined ? ofRecord.commands : new Map(ofRecord.commands).set('release', release);
  const hiding = hidingOf(app, data, [...Object.entries(withDatabase(app, data).config), ...more]);
  const publicNames = [app.name, ...ofRecord.hosts, ...hiding.publicNames];
  const hide: Hide = (text) => hideGivenValues(text, hiding.values, publicNames);
  return { facts: { ...ofRecord, commands }, hide, isDeploy: app.change?.job === 'deploy' };
}

export const hideInDiagnosis = (found: Diagnosis | undefined, hide: Hide): Diagnosis | undefined =>
  found && (found.advice === undefined ? { ...found, cause: hideInCause(found.cause, hide) } : found);

/** Gives one line for each of `lines`. */
export function hideInLines(lines: readonly string[], hide: Hide): string[] {
  const batches: string[][] = [];
  let size = Infinity;
  for (const line of lines) {
    if (size + line.length > MAX_TEXT) {
      batches.push([]);
      size = 0;
    }
    size += line.length + 1;
    // A program rewrites its progress line with a carriage return.
    batches.at(-1)?.push(line.replaceAll(/[\r\n]/g, ' '));
  }
  return batches.flatMap((batch) => hide(batch.join('\n')).split('\n'));
}

/** The new values of a change that fails are never stored, so nothing could hide them in the kept log later. */
export function hideUnstoredValues(
  lines: readonly string[],
  before: ReleaseData,
  data: ReleaseData,
): readonly string[] {
  const changed = Object.entries(data.config).filter(([name, value]) => before.config[name] !== value);
  const values = withoutPlainValues(changed, data);
  return values.length === 0 ? lines : hideInLines(lines, (text) => hideGivenValues(text, values));
}

/**
 * The error with its lines hidden. A value such as "error" or 5432 is also a part of the message that names the cause. If the hidden
 * lines no longer show that cause, the error brings the diagnosis of the lines as they were printed. So it does after any
 * change but a deploy.
 */
export function hideInError(
  { code, message, lines = [], hasNoPort }: AgentError,
  { facts, hide, isDeploy }: Printer,
  onlyChange?: Source['onlyChange'],
): AgentError {
  const hidden = hideInLines(lines, hide);
  const source = { app: facts, isReleaseCommand: code === 'releaseCommandFailed', onlyChange };
  const found = hideInDiagnosis(diagnose(lines, source), hide);
  const isShown = isDeploy && isDeepStrictEqual(found, diagnose(hidden, source));
  return new AgentError(code, message, hidden, hasNoPort, isShown ? undefined : found);
}

/** Passes lines on with the values hidden, a moment later. Call `flush` after the last one. */
export class HidingQueue<Line extends { readonly text: string }> {
  readonly #hide: Hide;
  readonly #send: (line: Line) => void;
  #lines: Line[] = [];
  #size = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(hide: Hide, send: (line: Line) => void) {
    this.#hide = hide;
    this.#send = send;
  }

  add(line: Line): void {
    this.#lines.push(line);
    this.#size += line.text.length + 1;
    if (this.#size > MAX_TEXT / 2) this.flush();
    else this.#timer ??= setTimeout(() => this.flush(), BATCH_MS);
  }

  flush(): void {
    const lines = this.#lines;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#lines = [];
    this.#size = 0;
    const texts = hideInLines(
      lines.map(({ text }) => text),
      this.#hide,
    );
    for (const [index, line] of lines.entries()) this.#send({ ...line, text: texts[index] ?? '' });
  }
}
