/** Errors of a running app or a release command that no correction of the failing line would fix. */
import { joinNames } from '../../model/format';
import { howToRestart } from '../../model/apps/health';
import { rule, search, type Rule } from './rule';
import { advise } from './setupRules';

const NO_ANSWER = /ETIMEDOUT|ENETUNREACH|timed? ?out|Network is unreachable/i;
const MAIL_PORT = /(?:\.[\w-]{1,63}(?<!\.[cm]?[jt]s|\.py|\.go|\.rb):|\]:|\bport:? |', )(?:25|465|587)\b/i;
/** Nodemailer, Python and Ruby don't name the port. */
const MAIL_CLIENT = [
  /Connection timeout\n.{0,300}smtp-connection/,
  /smtplib\.py", line \d{1,5}, in _get_socket\n(?:.{0,300}\n){1,12}(?:TimeoutError|socket\.timeout|OSError: \[Errno 101\])/,
  /net\/smtp\.rb.{0,300}Net::OpenTimeout/,
];

const blockedMail: Rule = ({ text }) => {
  const namesPort = text
    .split('\n')
    .some((line) => NO_ANSWER.test(line) && MAIL_PORT.test(line) && /connect|dial/i.test(line));
  if (!namesPort && search(text, MAIL_CLIENT) === undefined) return undefined;
  return advise(
    'The mail server does not answer. Most cloud providers block the ports 25, 465 and 587.',
    "Use your mail service's HTTPS API, or its port 2525.",
  );
};

const refusedOrigin = rule([/does not match `origin` header from a forwarded action request/], (_, { app }) =>
  advise(
    'React Router refuses a form, because the address of its page is not the one that the server sees. That happens with HTTPS, which ends at the router.',
    `Add ${app === undefined || app.hosts.length === 0 ? "the app's domains" : joinNames(app.hosts)} to allowedActionOrigins in react-router.config.ts, then deploy again.`,
  ),
);

const dirtyMigration = rule([/Dirty database version (?<name>\d{1,20})\. Fix and force version/], ({ name }) => ({
  cause: `Migration ${name} has failed in an earlier deploy, and golang-migrate runs no other until its mark is removed.`,
  nextStep:
    'With Open psql, undo what that migration has left, if anything. Then run "UPDATE schema_migrations SET dirty = false, version = N", where N is the version before it, or "DELETE FROM schema_migrations" if it was the first. Then deploy the corrected migration.',
}));

const OWN_LIMIT = 'too many connections for role';
/** 53300 is PostgreSQL's code for all of these. */
const ANY_LIMIT =
  /too many clients already|remaining connection slots are reserved|too many connections for (?:role|database)|Too many database connections opened|TooManyConnections|(?:code|SQLSTATE)\W{1,5}53300\b/;

/** Whether PostgreSQL has refused a connection because the app itself has all that it may have. */
export const lacksOwnConnection = (lines: readonly string[]): boolean => lines.some((line) => line.includes(OWN_LIMIT));
/** The same for any limit. */
export const lacksConnection = (lines: readonly string[]): boolean => lines.some((line) => ANY_LIMIT.test(line));

/** The app that is refused may hold none of them. */
const SHARED_LIMIT = advise(
  'All connections of the database are taken, and all apps of the cluster share them.',
  `Make the pools smaller in the apps that hold the most, run fewer of their processes, or restart one that leaks. The cluster's Databases row and "deis info" name those apps.`,
);

const noConnection = rule([ANY_LIMIT], (_, { text, app, isRequest }) =>
  app?.hasDatabase === true && !text.includes(OWN_LIMIT)
    ? SHARED_LIMIT
    : advise(
        text.includes(OWN_LIMIT)
          ? `${app?.name ?? 'The app'} has taken all the database connections that it may have.`
          : 'All connections of the database are taken.',
        // A change that fails has tried all that a restart would do.
        isRequest === true
          ? `If the app has leaked them, ${howToRestart(app?.name ?? 'APP')}. Otherwise make its pools smaller, or run fewer processes.`
          : 'Make the pools smaller, or run fewer processes.',
      ),
);

export const SERVICE_RULES = [noConnection, dirtyMigration, refusedOrigin, blockedMail];
