/** The variables with which an app reaches a database or a Redis. Without them it would leave its data behind, and the old value can't be read back. */

const DATA_NAME = /DATABASE|POSTGRES|MYSQL|MONGO|REDIS|^PG[A-Z]+$|(?:^|_)DB(?:_|$)|^ConnectionStrings_/i;
const DATA_VALUE = /^(?:jdbc:|postgres|mysql|mariadb|mongodb|rediss?:|libsql:|sqlserver:)|\b(?:dbname|database)=/i;

/** The rule of the tools for coding agents. It is released, so it can't refuse more than it does. */
export const isGuardedFromTools = (name: string, value: string): boolean =>
  DATA_NAME.test(name) || DATA_VALUE.test(value);

/** Neither a secret nor an address, whatever its name says, as in `SKIP_AUTH=true` or `RESET_DB=on`. */
export const isSwitch = (value: string): boolean =>
  /^(?:true|false|yes|no|on|off|none|enabled?|disabled?)$/i.test(value);

/** A number, such as the size of a pool, is no address, unless it is a port or a database's. As in `RESET_DB=1`, 0 and 1 are switches outside Redis. */
export function leadsToData(name: string, value: string): boolean {
  if (isSwitch(value) || (/^[01]$/.test(value) && !/REDIS|VALKEY/i.test(name))) return false;
  if (/^\d*$/.test(value) && !/(?:PORT|DB|DATABASE)$/i.test(name)) return false;
  return (
    isGuardedFromTools(name, value) ||
    /(?:^|_)(?:RDS|SQL|SUPABASE)_|^DB(?:HOST|NAME)/i.test(name) ||
    /\binitial catalog=/i.test(value)
  );
}

const OTHER_STORE = /DB(?:_|$)|SQL|NEO4J|COUCH|CLICKHOUSE|CASSANDRA|ELASTIC|ORACLE|TURSO|VALKEY/i;
const PART_OF_ADDRESS =
  /(?:HOSTS?|SERVERS?|ADDR(?:ESS)?|ENDPOINT|SOCKET|UR[LI]|DSN|PORT|NAME|USER|DATABASE|DB|SCHEMA|PATH|FILE|CONNECTION|STRING)$/i;
/** Any other scheme may be that of a store. */
const NO_STORE = /^(?:https?|wss?|smtps?|smtp\+\w+|imaps?|ldaps?|socks\w*|grpcs?)$/i;
/** These may have the scheme of a mobile app, or that of a mail service. */
const NAMES_NO_STORE = /(?:ORIGINS?|(?:REDIRECT|CALLBACK|MAILER)_(?:UR[LI]S?|DSN))$/i;
const URL_PARTS = /^([\w+:.-]+):\/\/(?:([^:@/]*)(?::[^/]*)?@)?([^?;]*)/;
/** In a connection string, or in the query of a URL. */
const PLACE_OPTION =
  /(?:^|[;?&\s])((?:host|server|data source|port|database(?:name)?|dbname|initial catalog|schema)\s*=[^;&\s]*)/gi;

/** The part of a variable that says where the data is, so without its password and its options. Undefined: it has none. */
export function addressIn(name: string, value: string): string | undefined {
  const isOfStore = leadsToData(name, value) || (OTHER_STORE.test(name) && !isSwitch(value) && !/^[01]?$/.test(value));
  const options = [...value.matchAll(PLACE_OPTION)].map(([, option]) => option).sort();
  const [, scheme, user = '', place] = URL_PARTS.exec(value) ?? [];
  if (scheme !== undefined && !isOfStore && (NO_STORE.test(scheme) || NAMES_NO_STORE.test(name))) return undefined;
  // A Redis has the same keys for every user, and its URL may have only the password there. An @ in the query follows no user.
  if (scheme !== undefined) return [/^rediss?:[^?]*@/.test(value) ? '' : user, place, ...options].join();
  if (!isOfStore || /PASS(?:WORD)?$/i.test(name)) return undefined;
  if (options.length > 0) return options.join();
  return PART_OF_ADDRESS.test(name) || DATA_VALUE.test(value) ? value : undefined;
}
