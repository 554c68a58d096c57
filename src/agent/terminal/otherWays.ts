/** What a user is told about a command that does not exist. Wrong advice is worse than none. */
import { distance } from '../../core/model/nearest';

/** The commands that people know from Heroku and Dokku, and how their job is done here. Without advice, one only looks like ours. */
const OTHER_WAYS: readonly (readonly [names: RegExp, advice?: string])[] = [
  [
    /^(?:(?:apps|addons|postgres|redis):)?(?:create|destroy)$/,
    'No command of the terminal creates or destroys an app or a database. Do that in VS Code.',
  ],
  [
    /^(?:(?:pg|db|postgres):(?:p?sql|connect|console|shell)|p?sql|dbshell)$/,
    'To open psql, or to run SQL from standard input, write: deis pg:psql -a APP',
  ],
  [
    /^(?:(?:ps|run):)?(?:shell|bash|sh|ssh|exec|enter|inside)$/,
    'No command enters a running process. For a shell in a new container, write: deis console -a APP',
  ],
  [/^(?:pg:copy|postgres:clone)$/, 'To copy a database, write: deis pg:dump -a FROM | deis pg:restore -a TO --force'],
  [
    /^(?:(?:pg|db|postgres):(?:backups:)?)?(?:restore|import)$|^pg:push$/,
    'To load a dump, write "deis pg:restore -a APP --force < app.dump". To load a backup, run Restore Database in VS Code.',
  ],
  [
    /^(?:pg|db|postgres):(?:dump|export|pull|backup|backups:capture|backups:download)$|^backup$/,
    'To save the database, write: deis pg:dump -a APP > app.dump',
  ],
  [/^(?:pg:)?backups$/, '"deis info" shows the last backup and its test.'],
  [
    /^(?:config|env)(?::(?:get|show|list|keys))?$/,
    '"deis info" lists the names of the variables, and "deis config:export" prints them with their secrets.',
  ],
  [
    /^(?:status|urls?|(?:ps|domains|certs|cron|jobs|apps)(?::(?:info|list|report))?)$/,
    '"deis apps" lists the apps, and "deis info" shows the addresses, certificates, processes and scheduled jobs of one.',
  ],
  [/^certs:update$/, 'To replace a certificate, write: deis certs:add -a APP < bundle.pem'],
  [/^releases:rollback$/, 'To go back to an earlier release, write: deis rollback -a APP v7'],
  [
    /^maintenance(?::(?:enable|disable))?$/,
    '"deis maintenance:on" closes a site, "deis maintenance:off" opens it, and "deis info" shows which it is.',
  ],
  [
    /^http-auth:(?:on|off|enable|disable)$/,
    '"deis password:on" puts a password before a site, and "deis password:off" removes it.',
  ],
  [
    /^cron:(?:suspend|resume)$/,
    '"deis jobs:off" pauses the scheduled jobs and the workers, and "deis jobs:on" brings them back.',
  ],
  [/^redis:(?:cli|connect)$/, 'For a prompt, run Open valkey-cli in VS Code.'],
  [/^ps:restore$/],
];

/** One typo, or the end of only one name, as "scale" is of "ps:scale". Anything further off may be another host's command. */
function findMeant(word: string, names: readonly string[]): string | undefined {
  const isTypo = (name: string): boolean => Math.abs(name.length - word.length) <= 1 && distance(word, name) <= 1;
  const meant = names.filter((name) => isTypo(name) || name.endsWith(`:${word}`));
  return meant.length === 1 ? meant[0] : undefined;
}

export function adviseOn(given: string, names: readonly string[]): string {
  const word = given.toLowerCase();
  const known = OTHER_WAYS.find(([pattern]) => pattern.test(word));
  const meant = known === undefined ? findMeant(word, names) : undefined;
  return known?.[1] ?? `${meant === undefined ? '' : `The nearest is ${meant}. `}Run "deis help" to list them all.`;
}
