/** Which databases belong to an app, according to its record. */
import type { UrlScheme } from '../../core/model/data/database';
import type { AppRecord } from './appRecord';

export type Linked = Pick<AppRecord, 'database' | 'furtherDatabases' | 'redis'>;

/** `name` is empty for the app's own database. Without `url`, Add Database has not finished. */
interface Link {
  readonly name: string;
  readonly url?: string | undefined;
}

const linksOf = ({ database, furtherDatabases = [] }: Linked): Link[] => [
  ...(database === undefined ? [] : [{ name: '', url: database.url }]),
  ...furtherDatabases,
];

export const linkOf = (app: Linked | undefined, name: string): Link | undefined =>
  app && linksOf(app).find((link) => link.name === name);

/** The URLs that the app gets, by the name of their database. */
export const urlsOf = (app: Linked): Map<string, string> =>
  new Map(linksOf(app).flatMap(({ name, url }) => (url === undefined ? [] : [[name, url]])));

/** Undefined removes the link. */
export function withLink<App extends Linked>(app: App, name: string, link: Omit<Link, 'name'> | undefined): App {
  if (name === '') return { ...app, database: link };
  const others = app.furtherDatabases?.filter((each) => each.name !== name) ?? [];
  const all = link === undefined ? others : [...others, { ...link, name }];
  return { ...app, furtherDatabases: all.sort((a, b) => (a.name < b.name ? -1 : 1)) };
}

export const schemeOf = (url: string): UrlScheme => (url.startsWith('postgres:') ? 'postgres' : 'postgresql');
