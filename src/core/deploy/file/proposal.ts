/** What a deploy with the file would change, as its caller is asked about it. It does no I/O. */
import type { FieldKind } from '../../model/apps/appFile';
import type { NamedApp } from './appFile';
import type { Difference } from './compare';
import { describeChange } from './describe';
import type { LiveApp } from './fields';
import type { EnvFileChoice } from './offeredVariables';
import { closedBy, exposedBy, replacesData, startsWebByDefault } from './risks';

export interface ProposedChange {
  readonly app: string;
  /** `app` is a new app or another build, and `takeOver` the use of an app that does not belong to this folder. */
  readonly kind: FieldKind | 'app' | 'takeOver' | 'dockerfile';
  readonly text: string;
  /** An API caller is refused, because the change would cost an app its data or its code, or because it restricts access. */
  readonly isRefused?: boolean;
  /** An API caller goes on without it. */
  readonly needsUser?: boolean;
  readonly difference?: Difference;
}

/** A value that only the user knows. */
export interface OpenSecret {
  readonly app: string;
  readonly name: string;
  readonly isOptional: boolean;
  /** The file has it generated, but the app has data that an earlier value may have encrypted. */
  readonly canGenerate: boolean;
  /** Someone has removed it from the app, so it is asked for only if the user applies the whole file. */
  readonly wasRemoved?: boolean;
  /** Why a draft asks for it. */
  readonly cause?: string | undefined;
}

export type NewStore = { readonly app: string } & (
  | { readonly kind: 'database'; readonly names: readonly string[]; readonly hasVector: boolean }
  | { readonly kind: 'redis' }
  | { readonly kind: 'folder'; readonly path: string }
);

/** By app, and then by name. An empty value is generated, if the file says how. */
export type GivenValues = ReadonlyMap<string, ReadonlyMap<string, string>>;

export interface FileProposal {
  readonly app: string;
  readonly isReleased: boolean;
  readonly changes: readonly ProposedChange[];
  readonly secrets: readonly OpenSecret[];
  /** What the .env files have for the apps. It is sent only if the user chooses one of these. */
  readonly envFiles: readonly EnvFileChoice[];
  readonly stores: readonly NewStore[];
  /** What stays as it is, although the file says otherwise. */
  readonly notices: readonly string[];
}

/** `keepsOwn`: all is applied except the conflicts. `declined`: only the code is deployed. `unattended`: no user has seen the changes. */
export interface FileAnswer {
  readonly choice: 'accepted' | 'keepsOwn' | 'declined' | 'unattended';
  readonly values: GivenValues;
  /** The values come from a plan, and may refer to the apps as those of the file do. */
  readonly hasReferences?: boolean;
  /** The commands that this plan has guessed, by app. A first release goes on without such a worker if it keeps failing. */
  readonly guessedWorkers?: ReadonlyMap<string, string | undefined>;
}

/** Without its builds, a folder has no code to deploy. */
export const canDecline = ({ isReleased, changes }: FileProposal): boolean =>
  isReleased && changes.every(({ difference }) => difference !== undefined);

export const hasConflicts = ({ changes }: FileProposal): boolean =>
  changes.some(({ difference }) => difference?.verdict === 'conflict');

interface Surroundings {
  readonly isRunningPrivately: (app: string) => boolean;
  /** A shared folder needs a bucket, and there is no user to ask for it. */
  readonly lacksBucket: boolean;
}

export function proposeChange(
  declared: NamedApp,
  live: LiveApp,
  difference: Difference,
  around: Surroundings,
): ProposedChange {
  const app = declared.name;
  const { kind, verdict } = difference;
  const exposed = exposedBy(app, difference);
  const exposes = exposed !== undefined && around.isRunningPrivately(exposed);
  const startsWeb = startsWebByDefault(declared, live, difference);
  const mayHaveTables = kind === 'init' && difference.name !== 'skip' && live.isReleased && live.databases.length > 0;
  const effect = startsWeb
    ? '. They answer at its public address'
    : mayHaveTables
      ? '. The app has run already, and if it has made any table, its database is not empty'
      : '';
  return {
    app,
    kind,
    text: describeChange(difference) + effect,
    // The gate judges a variable, and the API has an argument for that.
    isRefused:
      verdict === 'change' ? kind !== 'value' && replacesData(difference) : closedBy(app, difference) !== undefined,
    needsUser: verdict === 'conflict' || exposes || startsWeb || (kind === 'uploads' && around.lacksBucket),
    difference,
  };
}

export function storesOf(app: string, differences: readonly Difference[]): NewStore[] {
  const databases = differences.filter(({ kind }) => kind === 'database' || kind === 'vector');
  const names = databases.flatMap(({ name }) => (name === '' ? [] : name));
  const hasVector = databases.some(({ kind }) => kind === 'vector');
  return [
    ...(databases.length === 0 ? [] : [{ app, kind: 'database', names, hasVector } as const]),
    ...differences.flatMap(({ kind, text: path = '' }): NewStore[] => {
      if (kind === 'redis') return [{ app, kind }];
      return kind === 'uploads' ? [{ app, kind: 'folder', path }] : [];
    }),
  ];
}
