/** Why a line is only offered. */

/** Why a command is only offered. */
export type Caveat =
  | { kind: 'ofFramework'; text: string }
  | { kind: 'notCopied'; file: string }
  | { kind: 'notInstalled'; tool: string }
  | { kind: 'installedByName'; tool: string }
  | { kind: 'amongDevDependencies'; tool: string }
  | { kind: 'notOnPath'; tool: string }
  | { kind: 'mayBeForDevelopment' }
  | { kind: 'migratesAtStart' }
  | { kind: 'createsAtStart'; place: string }
  | { kind: 'mayReachOtherDatabase' }
  | { kind: 'hasPasswords'; file: string }
  | { kind: 'mayHaveAccounts'; file: string }
  | { kind: 'isSeed' }
  | { kind: 'isIgnored'; file: string }
  | { kind: 'callsPsql' }
  | { kind: 'forSupabase' }
  | { kind: 'isBackup' }
  | { kind: 'mayDoMore'; service: string };

/** Why the front end of a site sends no path to its API unasked. */
export type PathCaveat = 'passedOn' | 'ownApi' | 'noCalls' | 'noPrefix' | OpenPathCaveat;

/** Only the owner knows whether browsers need the API then. */
export type OpenPathCaveat =
  'failingProxy' | 'leftOutProxy' | 'unsearched' | 'guarded' | 'unread' | 'rendered' | 'unclearCalls';

/** The words for each kind of finding. The compiler fails if a kind has none. */
type Wording<Found extends { readonly kind: string }, Text = string> = {
  readonly [Kind in Found['kind']]: (found: Found & { readonly kind: Kind }) => Text;
};

const CAVEATS: Wording<Caveat> = {
  ofFramework: ({ text }) => text,
  notCopied: ({ file }) => `the Dockerfile does not copy ${file} into the image`,
  notInstalled: ({ tool }) => `the Dockerfile does not install ${tool} and npm in the image`,
  installedByName: ({ tool }) => `the Dockerfile installs ${tool} by its name, so its version may not be the project's`,
  amongDevDependencies: ({ tool }) =>
    `${tool} is among the devDependencies, which npm leaves out in production even if its command names them`,
  notOnPath: ({ tool }) => `${tool} is installed in a virtual environment that may not be on the image's PATH`,
  mayBeForDevelopment: () => 'the script may be for development',
  migratesAtStart: () => "the app's start command already runs a migration",
  createsAtStart: ({ place }) => `the app creates its tables itself, in ${place}`,
  mayReachOtherDatabase: () => "it may connect to another database than the cluster's",
  hasPasswords: ({ file }) => `${file} inserts rows with a password, so anyone who knows that password could log in`,
  mayHaveAccounts: ({ file }) => `${file} inserts rows that may be accounts or sample data`,
  isSeed: () => 'it also inserts rows, which may be sample data or accounts',
  isIgnored: ({ file }) => `git ignores ${file}, so it may contain private data`,
  callsPsql: () => 'the script calls psql, which the image may lack',
  forSupabase: () => "it needs Supabase's own schemas",
  isBackup: () => 'it looks like a backup',
  mayDoMore: ({ service }) => `the service ${service} may do more than migrate, and would run at every release`,
};

export const describeCaveat = (caveat: Caveat | undefined): string | undefined =>
  caveat && (CAVEATS[caveat.kind] as (caveat: Caveat) => string)(caveat);

export const PATH_CAVEATS: Readonly<Record<PathCaveat, string>> = {
  passedOn: "the front end's server already forwards those calls to the API, and a direct path would bypass its rules",
  failingProxy: "the front end's web server forwards calls to the API in a way that does not work in the cluster",
  leftOutProxy: "the project's own proxy is not deployed, so its rules no longer protect that API",
  unsearched: 'the project has too many files for the plan to rule out a proxy that protects that API',
  guarded: "the front end's web server asks for a password, or has a configuration that the plan can't read",
  unread: 'the front end has too many files for the plan to find all its routes and API calls',
  rendered: 'the front end is rendered on a server, so browsers may never need to call that API',
  unclearCalls: "the front end's code mentions the API's paths, but nothing shows that browsers call them",
  ownApi: 'the front end has routes of its own below /api',
  noCalls: 'nothing shows that browsers call it',
  noPrefix: 'the routes of that API seem to have no common prefix, such as /api',
};
