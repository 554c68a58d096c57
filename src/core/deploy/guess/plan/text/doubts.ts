/** Why a line is only offered. Each text follows "because". */
import type { Doubt, PathDoubt } from '../rules/findings';
import type { Wording } from './wording';

export const DOUBTS: Wording<Doubt> = {
  ofFramework: ({ text }) => text,
  notCopied: ({ file }) => `the Dockerfile does not copy ${file} into the image`,
  notInstalled: ({ tool }) => `the Dockerfile does not install ${tool} and npm in the image`,
  notOnPath: ({ tool }) => `${tool} is in an environment that may not be on the image's PATH`,
  mayBeForDevelopment: () => 'the script may be for development',
  migratesAtStart: () => "the app's start command has a migration of its own",
  createsAtStart: ({ place }) => `the app creates its tables itself, in ${place}`,
  mayReachOtherDatabase: () =>
    "it reaches whichever database it is set up for, and nothing shows that this is the cluster's",
  hasPasswords: ({ file }) => `${file} inserts rows with a password, so anyone who knows that password could log in`,
  mayHaveAccounts: ({ file }) => `${file} inserts rows that may be accounts or sample data`,
  isSeed: () => 'it also inserts rows, which may be sample data or accounts',
  isIgnored: ({ file }) => `git ignores ${file}, so it may have private data`,
  appRuns: () => 'the app already runs, and its tables may have been changed by hand',
  mayErase: () => 'the script may drop tables, and would do that at every deploy',
  callsPsql: () => 'the script calls psql, which the image may lack',
  forSupabase: () => "it needs Supabase's own schemas",
  isBackup: () => 'it looks like a backup',
  mayDoMore: ({ service }) => `the service ${service} may do more than migrate, and would run at every release`,
};

export const PATH_DOUBTS: Readonly<Record<PathDoubt, string>> = {
  passedOn: "the server of the pages passes those calls on itself, and a path would skip that server's rules",
  failingProxy: "the web server of the pages passes calls on in a way that can't reach that API in the cluster",
  leftOutProxy: 'a proxy of the project stood before that API, and its rules no longer apply',
  guarded: "the web server of the pages has a password, or a configuration that can't be read",
  unread: 'the pages have too many files to find all their routes and calls',
  rendered: 'a server renders the pages, and may be the only one that calls that API',
  unclearCalls: 'the code of the pages has its paths, but nothing shows that browsers call them on that API',
  ownApi: 'the front end has routes of its own below /api',
  noCalls: 'nothing shows that browsers call it',
  noPrefix: 'that API seems to have no common prefix',
};
