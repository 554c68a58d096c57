/** Advice names the editor's commands. For a reader in a terminal, this adds the terminal's own command, or says that there is none. */
import { TIME_LIMITS } from '../../core/git/alias';
import { AgentError } from '../errors';
import type { Stream } from '../stream';

const IN_TERMINAL: readonly (readonly [title: RegExp, command: string])[] = [
  [/Show App Logs/, 'logs -a APP'],
  [/no longer has (\w+), [^.]*\. To remove it, run Set App Configuration/, 'config:unset -a APP $1'],
  [/(?<!To remove it, run )Set App Configuration/, 'config:set -a APP < values.env'],
  [/Scale App/, 'ps:scale -a APP TYPE=NUMBER'],
  [/Roll Back App in VS Code and choose (v\d+)/, 'rollback -a APP $1'],
  [/Add Domain/, 'domains:add -a APP DOMAIN'],
  // A command that asks questions is named after "with", and needs a prompt.
  [/Run Command in App(?! with)/, 'run -a APP COMMAND'],
  [/Run Command in App(?= with)/, 'console -a APP'],
  [/Open psql/, 'pg:psql -a APP'],
];

const ONLY_IN_EDITOR =
  /(?<=\b[Rr]un )(?!Add Domain)(?:Add|Create|Destroy|Enable|Repair|Stop|Update)(?: [A-Z]\w+){1,2}\b(?! in | [A-Z])/g;

export class TerminalAdvice {
  readonly #app: string;
  #explanation: string | undefined;

  /** `explanation` follows the first text that names a command. */
  constructor(app: string, explanation?: string) {
    this.#app = app;
    this.#explanation = explanation;
  }

  addTo(text: string): string {
    const marked = text.replaceAll(ONLY_IN_EDITOR, '$& in VS Code');
    const named = IN_TERMINAL.reduce(
      (result, [title, command]) =>
        result.replace(title, `$& (in a terminal: deis ${command.replace('APP', this.#app)})`),
      marked,
    );
    if (named === marked || this.#explanation === undefined) return named;
    const explained = `${named} ${this.#explanation}`;
    this.#explanation = undefined;
    return explained;
  }

  addToError(error: unknown): unknown {
    if (!(error instanceof AgentError)) return error;
    return error.withMessage(this.addTo(error.message));
  }

  addToWarnings(stream: Stream): Stream {
    const send: Stream['send'] = (event) =>
      stream.send(event.event === 'warning' ? { ...event, text: this.addTo(event.text) } : event);
    return { ...stream, send };
  }
}

/** A user who has only pushed so far does not know these commands. */
export const adviceForPush = (app: string, mayOperate: boolean): TerminalAdvice =>
  new TerminalAdvice(
    app,
    `"deis" stands for "ssh ${TIME_LIMITS} -p PORT deis-git@HOST", with the host and port of this remote.${mayOperate ? '' : ' It needs a key that may operate apps, which this key may not.'}`,
  );
