/** The text of each line of a plan. */
import { describePublicPaths } from '../../../../model/appPaths';
import { joinNames } from '../../../../model/format';
import { internalHost } from '../../../../model/names';
import type { Line } from '../plan';
import type { Doubt, Group, Proposal, Question, Reason } from '../rules/findings';
import { DOUBTS, PATH_DOUBTS } from './doubts';
import { describeAsk } from './questions';
import { listValues, say, showCommand, STORE_WORDS, type Wording } from './wording';

type Of<Kind extends Reason['kind']> = Reason & { readonly kind: Kind };

/** Joins the sentences that are due. A line has no full stop at its end. */
const sentences = (...parts: (string | false | undefined)[]): string => parts.filter(Boolean).join('. ');

type Offer = Pick<Line, 'whyOff' | 'otherwise'>;

const describeDoubt = (doubt: Doubt | undefined, lack?: string): Offer =>
  doubt === undefined
    ? {}
    : { whyOff: `It is off by default, because ${say(DOUBTS, doubt)}`, otherwise: lack && `Without it, ${lack}` };

/** For the lines that become a comment in deis.jsonc while they are off. */
function describeOffer(reason: Reason): Offer {
  if (reason.kind === 'process') return describeDoubt(reason.doubt, 'no background job runs');
  if (reason.kind === 'release') return describeDoubt(reason.doubt, 'no migration runs before a release');
  if (reason.kind === 'tables') return describeDoubt(reason.doubt);
  if (reason.kind !== 'folder' || !reason.isOnlyOffered) return {};
  const { bucketClient } = reason;
  return {
    whyOff:
      bucketClient && `It is off by default, because the app may store its uploads in a bucket with ${bucketClient}`,
    otherwise: 'Without a shared folder, the files there are lost at each deploy',
  };
}

const GROUPS: Readonly<Record<Group, (names: string) => string>> = {
  database: (names) => `Point ${names} to the database`,
  redis: (names) => `Point ${names} to Redis`,
  api: (names) => `Point ${names} to the API`,
  origin: (names) => `Put the front end's address in ${names}`,
  public: (names) =>
    `Build with the public ${names}, which every visitor can read. The cluster remembers that for later builds that lack this file, such as a git push`,
  address: (names) => `Put the app's address in ${names}`,
  production: (names) => `Set ${names} for production`,
  file: (names) => `Set ${names}`,
  secret: (names) => `Generate ${names}`,
  example: (names) => `Set ${names} as in the example file`,
  options: (names) =>
    `Set ${names} as in the example file, which may be meant for development. Without this line, the app gets no such value`,
  own: (names) => `Send your own ${names}`,
  typed: (names) => `Set ${names} as you entered`,
};

const QUESTIONS: Readonly<Record<Question, string>> = {
  noValue: 'because the project has no usable value for it',
  defaultInCode:
    'because the app would otherwise use the default in the code, and everyone who can read the code knows that',
  inRepository: 'because its value is in the repository, and so is no secret',
  keyOfData: 'because existing data may be readable only with the key that it was written with',
  apiAddress: 'which is the address at which the pages call their API',
  localhost: "because otherwise the pages call localhost, which is each visitor's own computer",
  guardsLogin: 'because the app may otherwise let anyone log in with a default or empty value',
  optionalSecret:
    'a secret that the code reads. It is off by default. Without it, the code that needs the secret fails or uses a default',
  engine:
    'which selects the kind of database. Enter the value that means PostgreSQL to this app, or it will use another database',
};

function describeOrigin(from: Of<'app'>['from']): string {
  if ('image' in from) return `the image ${from.image}`;
  const { place, dockerfile, stage } = from;
  if (dockerfile === undefined) return place === '' ? 'this folder' : `the folder ${place}`;
  return stage === undefined ? place + dockerfile : `${place}${dockerfile}, stage ${stage}`;
}

function describeApp(app: Of<'app'>): string {
  const { name, isPrivate, from, host, taken, isApi, isPublished, isOnlyOffered, copiedFiles, publicPaths = [] } = app;
  const isBehindPath = isPrivate && publicPaths.length > 0;
  const address = isPrivate && host !== undefined ? `, at http://${host}` : '';
  return sentences(
    `${isPrivate && !isBehindPath ? 'Private app' : 'App'} ${name}, from ${describeOrigin(from)}${address}`,
    taken &&
      `Warning: the name ${taken.host} is taken, so code that calls http://${taken.host} reaches the app ${taken.owner} and its data. The plan corrects that name in environment variables, but in your code you have to change it to ${internalHost(name)}`,
    app.startsDevServer &&
      "Warning: it starts a development server, which needs much memory and may refuse the site's host name. To get a Dockerfile for production, rename yours to Dockerfile.dev, and update any Compose file that names it",
    isApi && !isPrivate && 'It gets an address of its own, which makes this API public',
    isBehindPath && `It is public at ${describePublicPaths(publicPaths)}`,
    !isApi && isPrivate && isPublished && 'Browsers reach it only if you make it public',
    isOnlyOffered && 'It is off by default. Unless you add it, calls to it fail',
    copiedFiles.length > 0 &&
      `The build gets ${joinNames(copiedFiles)} with every secret in it, unless you add it to .dockerignore`,
  );
}

function describeStore({ store, furtherNames, hasVector, ownServer, service, library, isLikely }: Of<'store'>): string {
  const { title } = STORE_WORDS[store];
  const what = furtherNames.length > 0 ? `${title}s: the app's own, ${furtherNames.join(', ')}` : title;
  if (ownServer !== undefined) return `${what}, in place of your own ${ownServer}`;
  const forLibrary = library === undefined ? '' : `, because the app uses ${library}`;
  const why = service === undefined ? forLibrary : `, in place of the service ${service}`;
  return sentences(
    `${what}${hasVector ? ' with pgvector' : ''}${why}`,
    !isLikely && 'It is off by default. Add it if the app needs one',
  );
}

function describeFolder(folder: Of<'folder'>): string {
  const { path, library, isOnlyOffered, lacksBucket } = folder;
  const { whyOff, otherwise } = describeOffer(folder);
  const where = path === undefined ? ', whose path you have to enter' : ` at ${path}`;
  return sentences(
    `Shared folder${where}, ${library === undefined ? 'in place of a volume' : `for ${library}`}`,
    whyOff && `${whyOff}. Add the folder if it does not`,
    isOnlyOffered && lacksBucket && 'A shared folder needs a bucket, so run Add Shared Folder after the deploy',
    otherwise,
  );
}

function describeWebCount({ count, isStatic }: Of<'process'>): string | undefined {
  if (count === 1) return 'If its node dies, the app is down until another node has started it';
  if (count === 0 || isStatic) return undefined;
  return `Each process is a separate copy of the app, so a task that your code schedules runs ${count} times, and a WebSocket broadcast reaches only the visitors of one copy. If that is a problem, choose this line and run only one`;
}

function describeProcess(process: Of<'process'>): string {
  const { type, count, command, stopSeconds, replacement } = process;
  const { whyOff, otherwise } = describeOffer(process);
  const stop = stopSeconds === undefined ? '' : ` with ${stopSeconds} seconds to shut down`;
  const runs = command === undefined ? '' : `: ${showCommand(command)}`;
  return sentences(
    `${count} ${type} ${count === 1 ? 'process' : 'processes'}${stop}${runs}`,
    replacement &&
      `The Procfile's "${showCommand(replacement.command)}" replaces the Dockerfile's "${showCommand(replacement.replaced)}"`,
    type === 'web' && describeWebCount(process),
    whyOff,
    otherwise,
  );
}

const MAX_NAMED_FILES = 5;

function nameSqlFiles(files: readonly string[]): string {
  if (files.length <= MAX_NAMED_FILES) return joinNames(files);
  const segments = files[0]?.split('/') ?? [];
  const folders = segments.map((_, index) => `${segments.slice(0, index + 1).join('/')}/`);
  const common = folders.findLast((folder) => files.every((file) => file.startsWith(folder)));
  return `${files.length} SQL files in ${common ?? 'this folder'}`;
}

function describeTables({ files, script, isSample, hasRows, doubt }: Of<'tables'>): string {
  const how = script === undefined ? `from ${nameSqlFiles(files)}` : `with ${showCommand(script)}`;
  return sentences(
    `${isSample ? 'Insert the sample data' : 'Create the tables'} ${how}, only while the database is empty`,
    hasRows && !isSample && 'That also inserts rows',
    describeDoubt(doubt).whyOff,
  );
}

const LINES: Wording<Reason> = {
  app: describeApp,
  dockerfile: ({ file, language, hasIgnoreFile, list, warnings }) =>
    sentences(
      `Write ${file === 'Dockerfile' ? 'a Dockerfile' : file}${hasIgnoreFile ? ' and a .dockerignore' : ''} for ${language}${list && `, from the packages in ${list}`}`,
      file !== 'Dockerfile' && 'Your own Dockerfile is not used, because it or its service starts a development server',
      ...warnings,
    ),
  store: describeStore,
  folder: describeFolder,
  process: describeProcess,
  release(release) {
    const { whyOff, otherwise } = describeOffer(release);
    return sentences(`Release command: ${showCommand(release.command)}`, release.note, whyOff, otherwise);
  },
  tables: describeTables,
  whichTables: ({ sources }) => `Ask which of these creates the tables: ${joinNames(sources)}`,
  paths: ({ prefixes, target, doubt, hiddenPages }) =>
    sentences(
      `Send ${joinNames(prefixes, Infinity)} to ${target}. This makes that API public`,
      hiddenPages.length > 0 &&
        `Warning: a visitor who reloads the page ${hiddenPages.join(' or ')} then gets the API's answer instead of the page`,
      doubt && `It is off by default, because ${PATH_DOUBTS[doubt]}`,
    ),
  health: ({ path }) => `Health check: ${path}`,
  sticky: ({ library }) => `Sticky sessions, which keep each visitor with one process, because the app uses ${library}`,
  values: ({ group, names, gaps, forDevelopment, keepingMail }) =>
    sentences(
      GROUPS[group](listValues(names)),
      forDevelopment.length > 0 &&
        `Warning: the app may run in development mode, because it gets ${listValues(forDevelopment)} unchanged from your files`,
      keepingMail.length > 0 &&
        `Warning: the app delivers no mail, because it gets ${listValues(keepingMail)} unchanged from your files`,
      gaps.length > 0 &&
        `Unless the app reads ${group.toUpperCase()}_URL, it also needs ${joinNames(gaps)}, but no variable was found for that`,
    ),
  question: ({ name, why }) => `Ask for ${name}, ${QUESTIONS[why]}`,
  formerApi: ({ name, host }) =>
    `Set ${name} as in your files, so that the pages call ${host} and not the API in the cluster`,
  sqliteUrl: ({ name }) =>
    `Set ${name} as in your files, so that the app uses an SQLite file, which is lost at every deploy`,
};

export const describeProposal = ({ reason, asks, ...line }: Proposal): Line => ({
  ...line,
  text: say(LINES, reason),
  ...describeOffer(reason),
  ...(asks && { question: describeAsk(asks, line.id) }),
});
