/** The text of what won't work: the cause first, then what to do. */
import { DATABASE_VARIABLE } from '../../../../model/database';
import { joinNames } from '../../../../model/format';
import type { Note } from '../plan';
import type { Obstacle } from '../rules/findings';
import { say, STORE_WORDS, type Wording } from './wording';

const OBSTACLES: Wording<Obstacle> = {
  unusableCompose: ({ problem }) => `The Compose file is not used. ${problem}`,
  tooManyApps: ({ file, limit }) => `The Compose file is not used. ${file} has more than ${limit} apps.`,
  replacesApp: ({ service, app }) =>
    `The service ${service} would replace the app ${app}. Choose another name for this app.`,
  noDockerfile: ({ place, explanation = 'No app was found in it.' }) =>
    `${place || 'The folder'} has no Dockerfile, and none can be written for it. ${explanation}`,
  missingPackage: ({ name, list }) =>
    `The app imports ${name}, which is not among the packages that the Dockerfile installs. Add it to ${list || 'a new requirements.txt'}.`,
  siblingOutOfRange: ({ folder }) =>
    `The app depends on ${folder} with a version range that excludes the version in your workspace. The build would install the registry's package of that name instead, which may be a stranger's. Correct that range, and update the lock file.`,
  invalidWorkspace: ({ source }) =>
    `${source} is not valid, so the plan can't find the packages that the apps share, or a database that those packages need. Correct that file. Look for a comment, a trailing comma or tabs.`,
  phpFpm: () => 'The image runs PHP-FPM, but the routers speak only HTTP. Use an image with a web server.',
  ofFramework: ({ text }) => text,
  otherPort: ({ name, app }) =>
    `${name} of ${app} points to a worker or to a second port, but only the web port of an app can be reached.`,
  dividingProxy: ({ service }) =>
    `The proxy ${service} divides the requests between several apps, but its configuration file is mounted from your computer, so the nodes don't have it. Give the proxy a Dockerfile that copies that file into its image.`,
  configuredProxy: ({ service = 'that the labels configure', isDividing }) =>
    `The proxy ${service} is left out, so its paths and passwords no longer apply. Whatever they protected becomes public, unless the app protects it too.${isDividing ? ' To keep the proxy, give it a Dockerfile that copies its configuration into its image.' : ''}`,
  otherEntrance: ({ service, app }) =>
    `In the Compose file, the service ${service} may be the only way for visitors to reach ${app}. In the cluster they reach it directly, so no password or rule of that service protects it.`,
  openChoice: ({ options }) =>
    `The folder can be deployed in these ways, and none was chosen. Pass one as "subfolders": ${options.map((names) => JSON.stringify(names)).join(', ')}.`,
  withoutApi: ({ api }) => `The pages would go live without their API, ${api}, so their calls to it would fail.`,
  lostCalls: ({ prefix, api }) =>
    `The pages reach ${prefix || 'their API'} only through the development server's proxy, which does not exist in production. Send those paths to ${api}. It gets each path unchanged, so its routes have to include the prefix.`,
  visitorsHost: ({ host }) =>
    `The web server passes the visitor's Host header on to ${host}, so the routers can't tell which app is meant. For nginx, remove the line "proxy_set_header Host". For Caddy, add "header_up Host {upstream_hostport}".`,
  filesOutside: ({ folder }) =>
    `The server reads files of ${folder}/, but its image has only its own folder. Move them into the server's folder, or add a Dockerfile to the folder that contains both.`,
  fixedAddress: ({ host }) =>
    `The pages call ${host}, which is not their API in the cluster. Call a path without a host, or take the address from a public value such as VITE_API_URL.`,
  fixedOrigins: () =>
    'The API allows only the CORS origins that are written in its code, so browsers would block the calls of the pages. Read the origin from a value such as CORS_ORIGIN, which the plan fills in.',
  serverInOtherStage: ({ service }) =>
    `The site needs the service ${service}, but only one stage of a Dockerfile is deployed. Give ${service} a Dockerfile of its own.`,

  storeOfApi: ({ store, app, owner }) =>
    `${app} and ${owner} both use a ${STORE_WORDS[store].title}, but each gets its own. If they need the same data, build both from one Dockerfile.`,
  rowSecurity: ({ tables }) =>
    `The row level security of ${joinNames(tables)} has no effect, so the app sees all rows. The project's database roles are not created, and the app connects as the owner of its tables, which PostgreSQL exempts from their policies. Add "ALTER TABLE … FORCE ROW LEVEL SECURITY" for each table.`,
  migratesInBuild: () =>
    'The build script runs a migration, but a build has no database. Take it out of the script, and use a release command.',
  noMigrationFiles: () =>
    'The app starts with "prisma migrate deploy", but has no migration files, so it gets no tables. Create the migration files with "prisma migrate dev". Or remove that step from the start command, so that the plan creates the tables from the schema.',
  sharedStore: ({ store, service, app, owner }) =>
    `${app} and ${owner} share the service ${service}, but a ${STORE_WORDS[store].title} belongs to one app. Build both from one Dockerfile.`,
  secondStore: ({ store, service, app }) =>
    `${app} also uses the service ${service}, but the plan would point the values for both services to the same ${STORE_WORDS[store].title}.`,
  hostInCode: ({ store }) =>
    `The host of the ${STORE_WORDS[store].title} is written in the code, but the one in the cluster has another address and password. Change this line so that it reads ${STORE_WORDS[store].variable}.`,
  hostInCommand: ({ type, host, store }) =>
    `The ${type} command has the host ${host}, which does not exist in the cluster. ${store === undefined ? 'Remove that part of the command, or give it a server outside the cluster.' : `Change the command so that it takes the address of the ${STORE_WORDS[store].title} from $${STORE_WORDS[store].variable}.`}`,
  hostedDriver: ({ library }) =>
    `The app uses ${library}, which speaks HTTPS or WebSocket and can't reach the cluster's PostgreSQL. Switch to pg, or give the app your own ${DATABASE_VARIABLE}.`,
  otherDatabase: ({ library }) =>
    `The app uses ${library}, but PostgreSQL is the only database that the cluster keeps when nodes fail. Switch to it, or use a database outside the cluster.`,
  sqlite: ({ library }) =>
    `The app uses SQLite (${library}). Each process would have its own file, and lose it at every deploy. Switch to PostgreSQL.`,
  otherStore: ({ service, image }) =>
    `The service ${service} (${image || 'a data store'}) can't run here: apps have no disk of their own, and get only HTTP requests. Use PostgreSQL, Redis or a shared folder, or run it outside the cluster.`,

  needsNode: ({ service, field }) => `${service} sets "${field}", but apps get no access to their node.`,
  dockerSocket: ({ service }) =>
    `${service} mounts the Docker socket, which would give it control of the whole cluster.`,
  mountedFiles: ({ service, path }) =>
    `${service} mounts files at ${path} from your computer, so the nodes don't have them. Copy them into the image with a Dockerfile.`,
  dataOnDisk: ({ service, path }) =>
    `${service} keeps data in ${path}, which would be lost at each deploy. If that is a database such as SQLite, use PostgreSQL. For plain files, run Add Shared Folder.`,
  secondFolder: ({ path }) => `An app has only one shared folder, so the files in ${path} are lost at each deploy.`,
  volumeWithoutFolder: ({ path, app }) =>
    `The files in ${path} would be lost at each deploy. Create ${app}, and run Add Shared Folder, which needs a bucket.`,
};

export const describeObstacle = (obstacle: Obstacle): Note => ({
  text: say(OBSTACLES, obstacle),
  source: obstacle.source,
});
