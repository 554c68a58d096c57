/** Tells what a command starts. */
import { listedForNode } from '../../core/deploy/project/frameworks/frameworks';

/** A space in a command also allows an option, as in `react-scripts --openssl-legacy-provider start`. */
const anyOf = (commands: readonly (string | RegExp)[]): string =>
  commands
    .map((each) => (typeof each === 'string' ? each.replace(/ (?=start$)/, ' (?:--\\S+ )?') : each.source))
    .join('|');

/** Those of frameworks stand in their files. */
const DEV_SERVERS = [
  'nx serve',
  /(?:rsbuild|turbo|turbo run) (?:dev|preview)/,
  /parcel(?! build)/,
  'live-server',
  'lite-server',
  'browser-sync',
  ...listedForNode((node) => node.devServers),
];
const REFUSE_SITES = listedForNode((node) => node.refusesSites);
const FILE_SERVERS = ['serve', 'http-server', 'sirv', ...REFUSE_SITES, ...listedForNode((node) => node.fileServers)];
const PLAIN_STEPS = [
  'nest build',
  'tsc',
  'tsup',
  'esbuild',
  'husky',
  'echo',
  'true',
  ...listedForNode((node) => node.plainSteps),
];

const DEV_SERVER = new RegExp(String.raw`(?:^|[\s"'])(?:${anyOf(DEV_SERVERS)})(?![^\s"'])`);
const FILE_SERVER = new RegExp(String.raw`(?:^|\s)(?:${anyOf(FILE_SERVERS)})(?![^\s@])`);
const SITE_BUILD = new RegExp(
  String.raw`^(?:tsc[ \w-]*&& )?(?:${anyOf(listedForNode((node) => node.siteBuild))})[^&]*$`,
);

/** Such a server listens on localhost only, or refuses other host names. */
export const isDevServer = (line: string): boolean => DEV_SERVER.test(line);

export const onlyServesFiles = (line: string): boolean =>
  FILE_SERVER.test(line) && !/\b(?:node|nodemon|tsx|ts-node|bun) /.test(line);

export const refusesSites = (line: string): boolean => REFUSE_SITES.some((command) => line.includes(command));

export const buildsOneSite = (line: string): boolean => SITE_BUILD.test(line);

/** Whether it writes nothing into node_modules that the app needs when it runs. */
export const leavesPackagesAlone = (line: string): boolean =>
  line
    .split(/[&|;]+/)
    .map((step) => step.trim())
    .every((step) => step === '' || PLAIN_STEPS.some((plain) => step.startsWith(plain)));

export const callsBun = (line: string): boolean => /\bbunx?[ "]/.test(line);

export const runsPython = (line: string): boolean =>
  /\b(?:python3?|gunicorn|uvicorn|daphne|hypercorn|waitress|flask|fastapi|streamlit)\b/.test(line);
