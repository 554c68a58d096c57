/** How each command is written, and its help. */
import { TERMINAL_LIMITS } from '../git/sshd';
import type { CommandName } from './request';

export const DEFAULT_LINES = 200;

/** A flag with a `value` takes the next word. */
export const FLAGS = {
  '--app': { short: '-a', value: 'APP', effect: 'The app. It can be left out if the cluster has only one.' },
  '--json': { effect: 'Prints JSON.' },
  '--lines': { short: '-n', value: 'NUMBER', effect: `How many of the last lines. The default is ${DEFAULT_LINES}.` },
  '--since': { value: 'TIME', effect: 'Only lines after a time such as 30m, 1h, 2d or 2026-03-14T02:10:00Z.' },
  '--follow': { short: '-f', effect: `Goes on with new lines, for at most ${TERMINAL_LIMITS.minutes} minutes.` },
  '--skip-release-command': { effect: "Does not run the app's release command." },
  '--force': { effect: "Also erases data on the processes' disks, or replaces the address of a database." },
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

const OF_RELEASE = ['--app', '--skip-release-command', '--force'] as const;

export const USAGES: Readonly<Record<CommandName | 'help', Usage>> = {
  help: { example: '[COMMAND]', summary: 'Lists the commands, or explains one.', flags: [] },
  apps: { example: '[--json]', summary: 'Lists the apps.', flags: ['--json'] },
  info: {
    example: '-a APP [--json]',
    summary: 'Shows the address, processes, release, warnings and names of values.',
    flags: ['--app', '--json'],
  },
  logs: {
    example: '-a APP [-n 200] [--since 1h] [--follow]',
    summary: 'Prints the log, with the values hidden.',
    flags: ['--app', '--lines', '--since', '--follow'],
    note: 'The log also has failed requests, failed deploys and the output of release commands.',
  },
  releases: { example: '-a APP [--json]', summary: 'Lists the releases, newest first.', flags: ['--app', '--json'] },
  rollback: {
    example: '-a APP v7 [--skip-release-command]',
    summary: 'Runs the image and the values of an earlier release again.',
    flags: OF_RELEASE,
    note: 'The database stays as it is, and no migration is undone.',
  },
  'ps:scale': {
    example: '-a APP web=4',
    summary: 'Sets the number of processes of each named type.',
    flags: ['--app', '--force'],
  },
  'ps:restart': {
    example: '-a APP [TYPE]',
    summary: 'Replaces the processes one by one.',
    flags: ['--app', '--force'],
  },
  'config:set': {
    example: '-a APP < values.env',
    summary: 'Sets the values on standard input, in the form of an .env file.',
    flags: OF_RELEASE,
    note: 'Other values stay as they are. If a value changes, a new release starts.',
  },
  'config:unset': { example: '-a APP NAME', summary: 'Removes the named values.', flags: OF_RELEASE },
  'domains:add': { example: '-a APP www.example.com', summary: 'Gives the app a domain.', flags: ['--app'] },
  'domains:remove': { example: '-a APP www.example.com', summary: 'Removes a domain.', flags: ['--app'] },
  run: {
    example: '-a APP [--raw] COMMAND',
    summary: "Runs a command in a new container, and exits with that command's code.",
    flags: ['--app', '--raw'],
    note: `The command gets at most ${TERMINAL_LIMITS.minutes} minutes. Without --raw, both of its outputs arrive on stdout, as lines of text with the secrets hidden. ssh removes one level of quotes, so put the whole command in quotes: deis run -a APP "date '+%d %B'"`,
  },
  'pg:dump': {
    example: '-a APP [NAME] > app.dump',
    summary: "Writes the app's database to stdout, in pg_dump's custom format.",
    flags: ['--app'],
    note: 'NAME chooses a further database of the app. Nothing in the dump is hidden. pg_restore reads it, and so does Restore Database in VS Code.',
  },
};

/** The commands that people know from other hosts, and how their job is done here. */
export const OTHER_WAYS: readonly (readonly [names: RegExp, advice: string])[] = [
  [/create|destroy/, 'No command of the terminal creates or destroys anything. Do that in VS Code.'],
  [
    /(?:^|:)p?sql$|^(?:pg|db|postgres):(?:connect|console|shell)$|^dbshell$/,
    `For a prompt, run Open psql in VS Code. If the app's image has psql, a script can be piped in: deis run -a APP --raw 'psql $DATABASE_URL' < script.sql`,
  ],
  [
    /(?:^|:)(?:console|shell|bash|sh|ssh|exec|enter)$/,
    'For a console, use Run Command in App in VS Code. Here, "deis run -a APP COMMAND" runs one command, and passes its input on.',
  ],
  [
    /(?:^|[:_])(?:restore|import)$/,
    'To load a dump or a backup, run Restore Database in VS Code. To go back to earlier code, use "deis rollback".',
  ],
  [/(?:^|[:_])(?:dump|backups?|export)$/, 'To save the database, write: deis pg:dump -a APP > app.dump'],
  [
    /^(?:config|env)(?::(?:get|show|list))?$/,
    '"deis info" lists the names of the values. To print one, which may be a secret, write: deis run -a APP --raw printenv NAME',
  ],
];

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
  'All commands but help need a key that may operate apps. run --raw and pg:dump hide nothing, so such a key can reach every value and all data.',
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
