/**
 * What the gate tells an entrance, and how each entrance gives its consent. The gate is in the agent, and judges every change of an app.
 * An entrance only words a refusal, or asks its user.
 */
import { ClusterError } from './errors';

export const RULE_CODES = [
  'erasesFiles',
  'leavesData',
  'staleCommit',
  'workRuns',
  'newSteps',
  'openSql',
  'unfinishedInit',
  'rowSecurity',
] as const;
export type RuleCode = (typeof RULE_CODES)[number];

/** One thing that a change would harm, such as a folder or a variable. */
export interface Fact {
  readonly name: string;
  /** Stands for the rule, the app and this fact. It shows no secret. */
  readonly key: string;
}

export interface Refusal {
  readonly code: RuleCode;
  readonly app: string;
  /** The cause, in whole sentences. The names in it may come from the app. */
  readonly text: string;
  readonly facts: readonly Fact[];
  /** Dismisses exactly these facts for good. Absent: they can't be dismissed. */
  readonly token?: string | undefined;
}

/** Something that the sender should know, although it does not stop the change. */
export type GateWarning = Pick<Refusal, 'code' | 'app' | 'text'>;

export interface Verdict {
  readonly refusals: readonly Refusal[];
  readonly warnings: readonly GateWarning[];
}

export interface Consent {
  /** The facts that a user has seen and accepted. */
  readonly keys: readonly string[];
  /** The rules that an option has lifted, whatever they find. */
  readonly lifted: readonly RuleCode[];
  /** The tokens of the refusals to dismiss. */
  readonly dismissed: readonly string[];
  /** The sender has the option that is called `force` at its entrance. */
  readonly isForced: boolean;
}

export const NO_CONSENT: Consent = { keys: [], lifted: [], dismissed: [], isForced: false };

/** Speaks for the sender of an operation. */
export interface Approver {
  /** It is read anew for each request. */
  readonly consent: Consent;
  /** Resolves if the change should go on, and rejects otherwise. With `isAhead`, a build comes before the change. */
  decide(verdict: Verdict, isAhead: boolean): Promise<void>;
  /** Does what `decide` has put off until just before this app's processes are replaced. It rejects if the change should not go on. */
  beforeChange?(app: string): Promise<void>;
  warn(warning: GateWarning): void;
}

/** The entrances that ask nothing. The chat tools are API callers that have no options. */
export type Entrance = 'api' | 'push' | 'terminal';

interface Wording {
  /** What is safer than going on. */
  readonly instead: string;
  /** The option that does that. */
  readonly safely?: string;
  /** Completes "To …, add this option". */
  readonly goal: string;
  /** An entrance without an option can't make such a change. One with a value is written `NAME=VALUE`. */
  readonly options: Partial<Record<Entrance, string>>;
}

const SKIP_SQL = { api: 'sql=skip', push: 'sql=skip' };

const WORDINGS: Readonly<Record<RuleCode, Wording>> = {
  erasesFiles: {
    instead: 'To keep those files, make this change in VS Code, which can copy them first.',
    goal: 'erase them this time',
    options: { api: 'eraseData', push: 'erase-data', terminal: 'erase-data' },
  },
  leavesData: {
    instead: 'The app would leave that data behind.',
    goal: 'replace the address',
    options: { api: 'replaceAddress', push: 'replace-address', terminal: 'replace-address' },
  },
  staleCommit: {
    instead: 'Pull that commit from your shared repository, then try again.',
    goal: 'replace it anyway',
    options: { api: 'force', push: 'force' },
  },
  workRuns: {
    instead: 'Pause the jobs and workers first, in App Settings or with "deis jobs:off -a APP" for each of those apps.',
    goal: 'restore anyway',
    options: { api: 'keepRunning', terminal: 'keep-running' },
  },
  newSteps: {
    instead: 'To run the new steps before the release,',
    safely: 'sql=apply',
    goal: 'release without them this once',
    options: SKIP_SQL,
  },
  openSql: {
    instead: 'Without that SQL, the new code may fail.',
    goal: 'release anyway this once',
    options: SKIP_SQL,
  },
  unfinishedInit: {
    instead:
      'If its tables have no rows that you need, drop them with Open psql and repeat the deploy, which runs "init" again.',
    goal: 'release without it this once',
    options: SKIP_SQL,
  },
  rowSecurity: {
    instead: 'Customers may then see the rows of others.',
    goal: 'go on without that protection',
    options: { api: 'ignoreRowSecurity', push: 'ignore-row-security', terminal: 'ignore-row-security' },
  },
};

const SPELLINGS: Readonly<Record<Entrance, (option: string, value?: string) => string>> = {
  api: (option, value) => `pass "${option}": ${value === undefined ? 'true' : `"${value}"`}`,
  push: (option, value) => `repeat the same command with -o ${option}${value === undefined ? '' : `=${value}`}`,
  terminal: (option, value) => `repeat the command with --${option}${value === undefined ? '' : ` ${value}`}`,
};

/** Its value is the tokens of refusals, joined by commas. */
export const DISMISS_OPTION = 'dismiss';

/** The option `sql` of a push or an API caller answers these. */
export const isAboutSql = ({ code }: Pick<Refusal, 'code'>): boolean => WORDINGS[code].options === SKIP_SQL;

/** The options of an entrance that lift a rule, and have no value. */
export const optionsOf = (entrance: Entrance): string[] =>
  RULE_CODES.flatMap((code) => WORDINGS[code].options[entrance] ?? []).filter((option) => !option.includes('='));

/** `has` says whether the sender has given an option. `dismiss` are the values of that option. */
export const consentOf = (
  entrance: Entrance,
  has: (option: string) => boolean,
  dismiss: readonly string[],
): Consent => ({
  keys: [],
  lifted: RULE_CODES.filter((code) => {
    const option = WORDINGS[code].options[entrance];
    return option !== undefined && has(option);
  }),
  dismissed: dismiss.flatMap((value) => value.split(',')).filter((token) => token !== ''),
  isForced: has('force'),
});

/** The whole message of a refused change: each cause, and the option that lifts it at this entrance. */
export function describeRefusals(refusals: readonly Refusal[], entrance: Entrance): string {
  const spell = (option: string): string => SPELLINGS[entrance](...(option.split('=') as [string, string?]));
  const ways = [...new Set(refusals.map(({ code }) => code))].map((code) => {
    const { safely, goal, options, ...wording } = WORDINGS[code];
    const instead = safely === undefined ? wording.instead : `${wording.instead} ${spell(safely)}.`;
    const option = options[entrance];
    return option === undefined ? instead : `${instead} To ${goal}, ${spell(option)}.`;
  });
  const tokens = refusals.flatMap(({ token }) => token ?? []).join();
  const dismissal = `To dismiss exactly what is named here for good, ${spell(`${DISMISS_OPTION}=${tokens}`)}.`;
  const causes = refusals.map(({ text }) => text);
  return [...causes, 'So nothing was changed.', ...ways, ...(tokens === '' ? [] : [dismissal])].join(' ');
}

/** What the gate has refused, if that has caused this error. */
export function refusalsOf(error: unknown): readonly Refusal[] {
  if (!(error instanceof Error)) return [];
  const own = 'refusals' in error && Array.isArray(error.refusals) ? (error.refusals as Refusal[]) : [];
  return own.length > 0 ? own : refusalsOf(error.cause);
}

export const refusedForApi = (refusals: readonly Refusal[]): ClusterError =>
  Object.assign(new ClusterError(describeRefusals(refusals, 'api'), { code: 'invalidInput' }), { refusals });

/** For an API caller, whose arguments are its whole consent. */
export const approverOfApi = (consent: Consent, warn: Approver['warn']): Approver => ({
  consent,
  decide: ({ refusals }) => (refusals.length === 0 ? Promise.resolve() : Promise.reject(refusedForApi(refusals))),
  warn,
});
