/** Data belongs to an app's name, and the name follows from its key. So code that gets another key leaves its data behind. */
import type { NamedApp } from './appFile';
import { databasesOf, type LiveApp } from './fields';
import type { ProposedChange } from './proposal';

export interface Stranded {
  /** The app that has the data. */
  readonly owner: string;
  /** The app that gets a new store. */
  readonly heir: string;
  /** Such as "the database of shop stays with that app". */
  readonly cause: string;
  /** How the file can give the code its data again. */
  readonly remedy: string;
}

/** The stores that the app has, and that these lines lack. */
const listUndeclared = ({ databases, hasRedis, uploads }: LiveApp, app: NamedApp | undefined): string[] => [
  ...databases
    .filter((name) => app === undefined || !databasesOf(app).includes(name))
    .map((name) => (name === '' ? 'the database' : `the database "${name}"`)),
  ...(hasRedis && app?.redis !== true ? ['the Redis'] : []),
  ...(uploads !== undefined && app?.uploads === undefined ? ['the shared folder'] : []),
];

const declaresStore = (app: NamedApp): boolean =>
  databasesOf(app).length > 0 || app.redis === true || app.uploads !== undefined;

/** The first app keeps its name under a new key, so its data may belong to code that has moved elsewhere. */
const hasNewKey = ({ key }: NamedApp, { record }: LiveApp): boolean => (record?.key ?? key) !== key;

/** Whether data that stays without its line may belong to code that now runs as another app of the file. */
export const mayHaveMoved = (app: NamedApp, named: readonly NamedApp[], live: LiveApp): boolean =>
  hasNewKey(app, live) ||
  (listUndeclared(live, app).length > 0 && named.some((each) => each.name !== app.name && declaresStore(each)));

/** Each app of the site with data that loses its key or a store's line, with each other app that gets a new store. */
export function findStranded(
  named: readonly NamedApp[],
  running: ReadonlyMap<string, LiveApp>,
  gettingStores: readonly string[],
): Stranded[] {
  const site = named[0]?.name ?? '';
  return [...running].flatMap(([owner, live]) => {
    const app = named.find(({ name }) => name === owner);
    const keepsKey = app !== undefined && !hasNewKey(app, live);
    const stores = listUndeclared(live, keepsKey ? app : undefined);
    const cause = `${stores.join(' and ')} of ${owner} ${stores.length === 1 ? 'stays' : 'stay'} with that app`;
    const key = live.record?.key ?? app?.key ?? owner.slice(site.length + 1);
    const move = owner === site ? `put it first in the file, with the key "${key}"` : `give it the key "${key}"`;
    const remedy = `If it needs that data, ${move}. Otherwise keep the key and the stores of ${owner} in the file`;
    return gettingStores.flatMap((heir) => (stores.length > 0 && heir !== owner ? { owner, heir, cause, remedy } : []));
  });
}

export const proposeStranded = ({ heir, cause, remedy }: Stranded): ProposedChange => ({
  app: heir,
  kind: 'app',
  text: `It would start empty, because ${cause}. ${remedy}`,
  isRefused: true,
});

export const describeStranded = ({ heir, cause }: Stranded): string => `${heir} starts empty, because ${cause}.`;
