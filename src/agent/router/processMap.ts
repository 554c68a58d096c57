/** The table from which HAProxy chooses a process. The agent changes it without a reload. */
import { RUN_FOLDER } from '../system/files';
import { callEntries } from './calls';
import { gateEntries } from './gateMap';
import { allProcesses, type Route, type Routing, type Server } from './routes';

export const PROCESS_MAP = `${RUN_FOLDER}/processes.map`;

export const ID_LENGTH = 12;
/** A request goes to the first of this many processes that is up. */
export const CHOICES = 3;
/** Deploys in quick succession leave more than two releases running. */
export const MAX_RELEASES = 4;

/** The fields of an app's entry. Ids are joined without a separator. */
const FIELDS = ['count', 'ring', 'releases', 'sticky'] as const;
/** `entry` is an expression for the app's entry. */
export const field = (name: (typeof FIELDS)[number], entry = 'var(txn.entry)'): string =>
  `${entry},field(${FIELDS.indexOf(name) + 1},/)`;

/** Turns a number into a place in the ring. */
export const TO_OFFSET = `mod(txn.count),mul(${ID_LENGTH})`;
/** Turns the ring into the choices from `txn.offset` on. */
export const TO_CHOICES = `bytes(txn.offset,${(CHOICES + 1) * ID_LENGTH})`;

const idsOf = (servers: readonly Server[]): string => servers.map(({ id }) => id).join('');

function describeProcesses({ servers, spares, settings }: Route): string {
  const releases = [...new Map([...spares, ...servers].map((server) => [server.version, server])).values()];
  const fields = {
    count: `${servers.length}`,
    // The rotation, continued so that the choices can be read from any place in it.
    ring: idsOf(servers)
      .repeat(CHOICES + 1)
      .slice(0, (servers.length + CHOICES) * ID_LENGTH),
    // One process of each release. The newest is asked last, so its answer stands if no release has the file.
    releases: releases.length > 1 ? idsOf(releases.sort((a, b) => a.version - b.version).slice(-MAX_RELEASES)) : '',
    sticky: settings.stickySessions ? 'on' : '',
  };
  return FIELDS.map((name) => fields[name]).join('/');
}

/** Another router may already use the processes of an upcoming release. */
function listCookieTargets({ app, servers, spares }: Route) {
  const upcoming = spares.filter((spare) => servers.every(({ version }) => version < spare.version));
  return [...servers, ...upcoming].map(({ id }) => [`${id}/${app}`, id] as const);
}

/** The address of each process by `@ID`, the id of each that a cookie may name by `ID/APP`, the gates, the allowed calls, and then the entry of each app. */
export function processMap(routing: Routing): Map<string, string> {
  const { routes } = routing;
  return new Map([
    ...routes.flatMap(allProcesses).map(({ id, address, port }) => [`@${id}`, `${address}:${port}`] as const),
    ...routes.flatMap(listCookieTargets),
    ...gateEntries(routing),
    ...callEntries(routing.calls),
    ...routes.map((route) => [route.app, describeProcesses(route)] as const),
  ]);
}

/** Reads an app's rotation back from the text of `PROCESS_MAP`. */
export function parseRotation(text: string, app: string): Omit<Server, 'version'>[] {
  const entry = text.split('\n').find((line) => line.startsWith(`${app} `));
  const ring = entry?.split('/')[FIELDS.indexOf('ring')] ?? '';
  return [...text.matchAll(/^@(\w+) (\S+):(\d+)$/gm)]
    .map(([, id = '', address = '', port]) => ({ id, address, port: Number(port) }))
    .filter(({ id }) => ring.includes(id));
}
