import type { ConfigChanges } from '../model/cluster/apps';
import { joinNames } from '../model/format';

const MAX_NAMED = 5;
const LOOPBACK = String.raw`(?:localhost|127(?:\.\d{1,3}){3}|\[::1\]|::1)`;

const ADDRESSES = [
  // A URL: postgres://ada:secret@localhost/shop
  String.raw`://(?:[^\s/]*@)?${LOOPBACK}(?::\d+)?(?:$|[\s/?#,;])`,
  // A connection string: host=localhost dbname=shop, or ada@tcp(localhost:3306)/shop
  String.raw`(?:\b(?:host|server|data source)=|@tcp\()${LOOPBACK}(?![\w.-])`,
  // A host on its own. After an @ it needs a port or a path, because root@localhost is an email address.
  String.raw`^${LOOPBACK}(?:$|:\d)|@${LOOPBACK}[:/]`,
].map((pattern) => new RegExp(pattern, 'i'));

/** The app compares the hosts in these variables with others, and does not connect to them. */
const HOST_LIST = /ALLOWED|TRUSTED|CORS|NO_PROXY/i;

/** Warns of variables that work only on the developer's computer. It gives only their names, because values may be secrets. */
export function localhostWarning(values: ConfigChanges): string | undefined {
  const names = Object.entries(values)
    .filter(([name, value]) => value !== null && !HOST_LIST.test(name) && ADDRESSES.some((form) => form.test(value)))
    .map(([name]) => name);
  if (names.length === 0) return undefined;
  const named = names.length > MAX_NAMED ? [...names.slice(0, MAX_NAMED), `${names.length - MAX_NAMED} more`] : names;
  return (
    `${joinNames(named)} ${names.length === 1 ? 'points' : 'point'} to localhost. In the cluster, that is the app's own container, ` +
    'not your computer. Use an address that the nodes can reach.'
  );
}
