/** What the rules write on. */
import type { AppKeys } from '../../core/deploy/file/schema';
import type { Note } from '../../core/deploy/project/frameworks/framework';
import type { AppDraft, Decisions, EnvFileVariable, Question } from '../../core/deploy/drafts/planner';

/** A question with two answers has its safe one first. */
export const YES = 1;

export class Remarks {
  /** What the cluster can't run. An API caller's deploy stops. */
  readonly refusals: Note[] = [];
  readonly warnings: Note[] = [];
  /** What was read and dropped. */
  readonly leftOut: Note[] = [];

  refuse(source: string, text: string): void {
    this.refusals.push({ text, source });
  }

  warn(source: string, text: string): void {
    this.warnings.push({ text, source });
  }

  leaveOut(source: string, text: string, { isForApiCallers = false } = {}): void {
    this.leftOut.push({ text, source, isForApiCallers });
  }
}

const BLOCKS = ['paths', 'init', 'processes', 'env'];

export const because = (source: string): string => (source === '' ? '' : `Because of ${source}`);

/** One app of the file. */
export class Sheet extends Remarks implements AppDraft {
  readonly set: AppKeys = {};
  readonly offered: AppKeys = {};
  readonly reasons = new Map<string, string>();
  /** Those that have no answer yet. */
  readonly questions: Question[] = [];
  readonly withheld = new Map<string, string>();
  /** The names whose values are the plan's own words, such as `production`, even where only `.env` has the name. */
  readonly madeUp = new Set<string>();
  readonly envFileVariables: EnvFileVariable[] = [];
  readonly envNames = new Set<string>();
  isOffered = false;
  volumeSource: string | undefined;

  constructor(
    readonly key: string,
    private readonly decisions: Decisions,
  ) {
    super();
  }

  isOwn(id: string): boolean {
    return this.decisions.own?.get(this.key)?.has(id) === true;
  }

  isTaken(internalName: string): boolean {
    return this.decisions.takenNames?.has(internalName) === true;
  }

  overriddenNames(): string[] {
    return [...(this.decisions.own?.get(this.key) ?? [])].flatMap((id) => /^env\/(.+)/.exec(id)?.[1] ?? []);
  }

  /** Undefined: the owner has not answered yet. */
  ask(subject: string, question: Omit<Question, 'id'>): number | undefined {
    const id = `${this.key}/${subject}`;
    const answer = this.decisions.answers?.get(id);
    if (answer === undefined) this.questions.push({ id, ...question });
    return answer;
  }

  write(keys: AppKeys, reason = ''): void {
    this.#add(this.set, keys, reason);
  }

  /** The line becomes a comment. */
  offer(keys: AppKeys, reason: string): void {
    this.#add(this.offered, keys, reason);
  }

  /** `caveat` follows "because". */
  writeUnless(caveat: string | undefined, keys: AppKeys, source: string): void {
    if (caveat === undefined) this.write(keys, because(source));
    else this.offer(keys, `This is off, because ${caveat}`);
  }

  #add(into: Record<string, unknown>, keys: AppKeys, reason: string): void {
    for (const [key, value] of Object.entries(keys)) {
      const isBlock = BLOCKS.includes(key);
      into[key] = isBlock ? { ...(into[key] as object), ...(value as object) } : value;
      const id = isBlock ? `${key}/${Object.keys(value as object)[0] ?? ''}` : key;
      if (!this.reasons.has(id)) this.reasons.set(id, reason);
    }
  }
}
