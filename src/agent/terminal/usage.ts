/** How each command is written, and its help. */
import { MODE_LIMITS } from '../../core/defaults/modes';
import { DEFAULT_LINES } from '../../core/defaults/terminal';
import { TERMINAL_LIMITS } from '../git/sshd';
import type { CommandName } from './request';

/** A flag with a `value` takes the next word. */
export const FLAGS = {
  '--app': { short: '-a', value: 'APP', effect: 'The app. It can be left out if the cluster has only one.' },
  '--json': { effect: 'Prints JSON.' },
  '--lines': { short: '-n', value: 'NUMBER', effect: `How many of the last lines. The default is ${DEFAULT_LINES}.` },
  '--since': { value: 'TIME', effect: 'Only lines after a time such as 30m, 1h, 2d or 2026-03-14T02:10:00Z.' },
  '--follow': { short: '-f', effect: `Goes on with new lines, for at most ${TERMINAL_LIMITS.minutes} minutes.` },
  '--skip-release-command': { effect: "Does not run the app's release command." },
  '--erase-data': { effect: "Also erases data on the processes' disks." },
  '--replace-address': { effect: 'Also replaces or removes the address of a database.' },
  '--force': { effect: 'Erases data and replaces a database or its address, and skips the check of the home page.' },
  '--dismiss': {
    value: 'TOKEN',
    effect: 'The folders that a refusal has named with this token never stop a change again.',
  },
  '--restore-variables': { effect: 'Also restores the variables that were set or removed by hand.' },
  '--allow-missing': { effect: 'Restores although some objects are missing, or the text of the dump is damaged.' },
  '--keep-running': {
    effect: 'Restores although an app of the site has scheduled jobs or workers that are not paused.',
  },
  '--ignore-row-security': { effect: "Restores although the dump's row level security does not bind the app." },
  '--open': { value: 'PATH', effect: 'This path and all below it need no password. It can be repeated.' },
  '--page': { effect: `Reads your own HTML page from standard input, up to ${MODE_LIMITS.pageBytes} bytes.` },
  '--raw': { effect: 'Passes input, output and errors through byte for byte. It hides nothing, not even secrets.' },
} as const;
export type FlagName = keyof typeof FLAGS;
export const flagOf = (name: FlagName): { short?: string; value?: string; effect: string } => FLAGS[name];

interface Usage {
  /** What follows the command's name. */
  readonly example: string;
  readonly summary: string;
  readonly flags: readonly FlagName[];
  readonly note?: string;
}

/** Those of a command that may stop processes. */
const ERASING = ['--erase-data', '--dismiss', '--force'] as const;
const OF_RELEASE = ['--app', '--skip-release-command', ...ERASING] as const;
const OF_VARIABLES = [...OF_RELEASE, '--replace-address'] as const;

export const USAGES: Readonly<Record<CommandName | 'help', Usage>> = {
  help: { example: '[COMMAND]', summary: 'Lists the commands, or explains one.', flags: [] },
  apps: { example: '[--json]', summary: 'Lists the apps.', flags: ['--json'] },
  info: {
    example: '-a APP [--json]',
    summary: 'Shows the addresses, certificates, processes, release, warnings, jobs, backups and names of variables.',
    flags: ['--app', '--json'],
  },
  logs: {
    example: '-a APP [-n 200] [--since 1h] [--follow]',
    summary: 'Prints the log, with the values of variables hidden.',
    flags: ['--app', '--lines', '--since', '--follow'],
    note: 'The log also has failed requests, failed deploys and the output of release commands.',
  },
  releases: { example: '-a APP [--json]', summary: 'Lists the releases, newest first.', flags: ['--app', '--json'] },
  rollback: {
    example: '-a APP v7 [--skip-release-command]',
    summary: 'Runs the image and the variables of an earlier release again.',
    flags: [...OF_RELEASE, '--restore-variables'],
    note: 'Going back more than one release keeps the variables that were set by hand. The database stays as it is, and no migration is undone.',
  },
  'ps:scale': {
    example: '-a APP web=4',
    summary: 'Sets the number of processes of each named type.',
    flags: ['--app', ...ERASING],
  },
  'ps:restart': {
    example: '-a APP [TYPE]',
    summary: 'Replaces the processes one by one.',
    flags: ['--app', ...ERASING],
  },
  'config:set': {
    example: '-a APP < values.env',
    summary: 'Sets the environment variables on standard input, in the form of an .env file.',
    flags: OF_VARIABLES,
    note: 'Other variables stay as they are. If a value changes, a new release starts.',
  },
  'config:unset': { example: '-a APP NAME', summary: 'Removes the named variables.', flags: OF_VARIABLES },
  'config:export': {
    example: '-a APP > values.env',
    summary: 'Prints the variables with their secrets, in the form that config:set reads.',
    flags: ['--app'],
    note: 'References stay references. What the cluster sets itself, such as DATABASE_URL, is left out.',
  },
  'domains:add': {
    example: '-a APP www.example.com',
    summary: 'Gives the app a domain.',
    flags: ['--app'],
    note: "A wildcard such as '*.shop.example' stands for one level of subdomains.",
  },
  'domains:remove': { example: '-a APP www.example.com', summary: 'Removes a domain.', flags: ['--app'] },
  'certs:add': {
    example: '-a APP < bundle.pem',
    summary: "Installs your own certificate for the app's domains that it covers.",
    flags: ['--app'],
    note: "The file has the certificate, its chain and its key. The cluster can't renew it, and sends an alert 30 days before it expires.",
  },
  'certs:remove': {
    example: '-a APP [DOMAIN]',
    summary: 'Removes your own certificates, or that of one domain.',
    flags: ['--app'],
    note: 'The domains return to automatic certificates. A wildcard gets none.',
  },
  'password:on': {
    example: '-a APP [--open /webhooks]',
    summary: 'Puts a password before every app of the site, and prints it.',
    flags: ['--app', '--open'],
    note: 'Each call replaces the password and its open paths.',
  },
  'password:off': { example: '-a APP', summary: "Removes the site's password.", flags: ['--app'] },
  'jobs:off': {
    example: '-a APP',
    summary: "Pauses the app's scheduled jobs and workers.",
    flags: ['--app', ...ERASING],
  },
  'jobs:on': { example: '-a APP', summary: 'Brings the scheduled jobs and workers back.', flags: ['--app'] },
  'maintenance:on': {
    example: '-a APP [--page < closed.html]',
    summary: 'Closes the site, pauses its jobs and workers, and prints a link that lets you in.',
    flags: ['--app', '--page', ...ERASING],
    note: 'Visitors get status 503. Deploys, run and restores work meanwhile. Repeat it to get the link again.',
  },
  'maintenance:off': { example: '-a APP', summary: 'Opens the site again, as it was before.', flags: ['--app'] },
  run: {
    example: '-a APP [--raw] COMMAND',
    summary: "Runs a command in a new container, and exits with that command's code.",
    flags: ['--app', '--raw'],
    note: `The command gets at most ${TERMINAL_LIMITS.minutes} minutes. Without --raw, both of its outputs arrive on stdout, as lines of text with the secrets hidden. ssh removes one level of quotes, so put the whole command in quotes: deis run -a APP "date '+%d %B'"`,
  },
  console: {
    example: '-a APP [COMMAND]',
    summary: 'Opens a shell, or that command, in a new container.',
    flags: ['--app'],
    note: `It needs a terminal, which the function from Copy Alias asks for, as ssh -t does. Nothing is hidden. The container ends with the connection, or after ${TERMINAL_LIMITS.minutes} minutes.`,
  },
  'pg:psql': {
    example: '-a APP [NAME] [< script.sql]',
    summary: "Opens psql on the app's database, or runs the SQL on standard input.",
    flags: ['--app'],
    note: 'NAME chooses an additional database of the app. A script stops at its first error, and exits with code 3. psql runs in an empty container, so \\copy takes only stdin and stdout.',
  },
  'pg:dump': {
    example: '-a APP [NAME] > app.dump',
    summary: "Writes the app's database to stdout, in pg_dump's custom format.",
    flags: ['--app'],
    note: 'NAME chooses an additional database of the app. Nothing in the dump is hidden. pg_restore reads it, and so do "deis pg:restore" and Restore Database in VS Code.',
  },
  'pg:restore': {
    example: '-a APP [NAME] --force < app.dump',
    summary: "Replaces the app's database with the dump on standard input.",
    flags: ['--app', '--force', '--allow-missing', '--keep-running', '--ignore-row-security'],
    note: 'It always needs -a. A dump that is cut off changes nothing, and Restore Database in VS Code can undo a restore. To copy a database, write: deis pg:dump -a FROM | deis pg:restore -a TO --force',
  },
};

export const usageOf = (name: keyof typeof USAGES): string => `deis ${name} ${USAGES[name].example}`;

/** Pads each column but the last. */
export function asTable(rows: readonly (readonly string[])[]): string[] {
  const widthOf = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  const widths = (rows[0] ?? []).map((_, column) => widthOf(column));
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

export const listCommands = (): string[] => [
  ...asTable(Object.entries(USAGES).map(([name, { example, summary }]) => [`deis ${name} ${example}`, summary])),
  '',
  '"deis" stands for this ssh command. -a can be left out if the cluster has only one app.',
  'All commands but help need a key that may operate apps. Several of them hide nothing, so such a key can reach every variable and all data of its apps.',
];

export function explainCommand(name: keyof typeof USAGES): string[] {
  const { summary, note, flags } = USAGES[name];
  const rows = flags.map((flag) => {
    const { short, value = '', effect } = flagOf(flag);
    return [`  ${short === undefined ? '' : `${short}, `}${flag} ${value}`, effect];
  });
  return [
    usageOf(name),
    '',
    summary,
    ...(note === undefined ? [] : [note]),
    ...(rows.length === 0 ? [] : ['', ...asTable(rows)]),
  ];
}
