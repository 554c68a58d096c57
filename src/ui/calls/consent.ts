/** How the editor and an API caller answer the gate. */
import {
  approverOfApi,
  NO_CONSENT,
  type Approver,
  type GateWarning,
  type Refusal,
  type RuleCode,
} from '../../core/model/gate';
import type { OperationContext } from '../../core/model/cluster/requests';
import { cancelled } from '../../core/model/errors';
import { showWarning } from '../dialogs';
import { withProgress } from '../progress';
import type { Call } from '../target';
import type { FoundApp } from './findApp';
import { chooseCopyFolder, copyData } from './keepData';

type Where = Pick<FoundApp, 'core' | 'cluster'>;

interface Question {
  readonly question: string;
  /** Follows the causes. */
  readonly advice: string;
  readonly button: string;
}

const ABOUT_SQL: Question = {
  question: 'The new code may need SQL that its database has not got. Deploy anyway?',
  advice: 'Without that SQL, the new code may fail.',
  button: 'Deploy Without It',
};

const QUESTIONS: Readonly<Record<Exclude<RuleCode, 'erasesFiles'>, Question>> = {
  leavesData: {
    question: 'Replace the address of a database?',
    advice: 'The data stays at the old address. To get that address back, roll the app back by one release.',
    button: 'Replace',
  },
  staleCommit: {
    question: 'This deploy may undo changes that are live. Deploy anyway?',
    advice: 'To keep those changes, cancel and pull them first.',
    button: 'Deploy Anyway',
  },
  workRuns: {
    question: 'Restore while jobs or workers run?',
    advice: 'To pause them first, cancel and open App Settings.',
    button: 'Restore Anyway',
  },
  newSteps: ABOUT_SQL,
  openSql: ABOUT_SQL,
  unfinishedInit: {
    question: 'The database may lack some of its tables. Deploy anyway?',
    advice:
      'If its tables have no rows that you need, cancel and drop them with Open psql. The next deploy then runs "init" again.',
    button: 'Deploy Without It',
  },
  rowSecurity: {
    question: 'Go on without row level security?',
    advice: 'Customers may then see the rows of others.',
    button: 'Go On Without It',
  },
};

const DISMISS = 'Dismiss and Deploy';
const WHEN_TO_DISMISS = 'Dismiss what you have done by hand. It then stops no later deploy.';

const keysOf = (refusals: readonly Refusal[]): string[] => refusals.flatMap(({ facts }) => facts.map(({ key }) => key));

/** Asks in dialogs, and remembers the answers for one operation. */
export class UserApprover implements Approver {
  readonly #keys: string[] = [];
  readonly #dismissed: string[] = [];
  /** A copy waits for the build and for all other questions, so that it lacks as little as possible. */
  #copies: { readonly refusal: Refusal; readonly into: string }[] = [];

  /** The dialog of a deploy has shown each variable that it replaces, and the agent checks that these are unchanged. */
  constructor(
    private readonly where: Where,
    private readonly verb: 'Deploy' | 'Continue' = 'Continue',
  ) {}

  get consent(): Approver['consent'] {
    const lifted = this.verb === 'Deploy' ? (['leavesData'] as const) : [];
    return { ...NO_CONSENT, keys: this.#keys, dismissed: this.#dismissed, lifted };
  }

  async decide({ refusals, warnings }: Parameters<Approver['decide']>[0], isAhead: boolean): Promise<void> {
    // A user is also asked if the history is uncertain.
    const found = [...refusals, ...warnings.filter(({ code }) => code === 'staleCommit')];
    for (const [code, { question, advice, button }] of Object.entries(QUESTIONS)) {
      const texts = found.flatMap((each) => (each.code === code ? each.text : []));
      if (texts.length === 0) continue;
      const refused = refusals.filter((each) => each.code === code);
      const tokens = refused.flatMap(({ token }) => token ?? []);
      const detail = [...texts, '', advice, ...(tokens.length > 0 ? [WHEN_TO_DISMISS] : [])].join('\n');
      const chosen = await showWarning(
        question,
        { modal: true, detail },
        button,
        ...(tokens.length > 0 ? [DISMISS] : []),
      );
      if (chosen === undefined) throw cancelled();
      if (chosen === DISMISS) this.#dismissed.push(...tokens);
      this.accept(refused);
    }
    for (const refusal of refusals) if (refusal.code === 'erasesFiles') await this.#askToErase(refusal, isAhead);
  }

  /** The gate may not refuse again, because it does not see the files of a node that has fallen silent. */
  async beforeChange(app: string): Promise<void> {
    const due = this.#copies.filter(({ refusal }) => refusal.app === app);
    this.#copies = this.#copies.filter((each) => !due.includes(each));
    for (const { refusal, into } of due) await this.#askToErase(refusal, false, into);
  }

  /** For refusals that the user has seen and agreed to. */
  accept(refusals: readonly Refusal[]): void {
    this.#keys.push(...keysOf(refusals));
  }

  warn({ code, text }: GateWarning): void {
    if (code !== 'staleCommit' && code !== 'leavesData') void showWarning(text, 'OK');
  }

  async #askToErase(refusal: Refusal, isAhead: boolean, planned?: string): Promise<void> {
    const { app, text, token } = refusal;
    const found = { ...this.where, app };
    let into = planned;
    const copy = `Copy and ${this.verb}…`;
    const erase = `Erase and ${this.verb}`;
    const dismiss = 'Never Ask for These';
    const detail = `${text} You can copy the data to this computer first.`;
    while (into === undefined || !(await copyData(found, into))) {
      const chosen = await showWarning(
        `Erase the data that ${app} has written on ${this.where.cluster.name}?`,
        { modal: true, detail },
        copy,
        erase,
        ...(token === undefined ? [] : [dismiss]),
      );
      if (chosen === undefined) throw cancelled();
      if (chosen === dismiss) return void this.#dismissed.push(token ?? '');
      if (chosen === erase) break;
      into = await chooseCopyFolder(app);
      if (isAhead && into !== undefined) return void this.#copies.push({ refusal, into });
    }
    this.accept([refusal]);
  }
}

/** `warnings` gets what an API caller is told in its result. */
export const approverOf = (call: Call, where: Where, warnings: string[]): Approver =>
  call.by === 'user' ? new UserApprover(where) : approverOfApi(call.args.consent(), ({ text }) => warnings.push(text));

/** `withProgress` for a change of an app. A user is asked if the gate refuses it, and an API caller gets its warnings as this result. */
export async function withConsent(
  call: Call,
  where: Where,
  title: string,
  change: (context: OperationContext) => Promise<unknown>,
): Promise<{ warning: string } | undefined> {
  const warnings: string[] = [];
  const approver = approverOf(call, where, warnings);
  await withProgress(title, (context) => change({ ...context, approver }));
  return warnings.length === 0 ? undefined : { warning: warnings.join(' ') };
}
