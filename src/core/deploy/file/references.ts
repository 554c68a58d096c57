/** A variable of the file may refer to one of its apps, as in `${{api.url}}`. The nodes resolve the references to stores. */
import { internalAddress, internalHost, localHost } from '../../model/cluster/names';

export const APP_FIELDS = ['url', 'host', 'socketUrl', 'internalUrl', 'internalHost', 'localHost'] as const;
export type AppField = (typeof APP_FIELDS)[number];

/** The other fields depend only on the app's name. */
const FOLLOW_DOMAIN: readonly string[] = ['url', 'host', 'socketUrl'];

export const STORES = ['database', 'redis'];

/** Two dollar signs stand for one. */
const REFERENCE = /(?<!\$)(\$+)\{\{([^{}$]*)\}\}/g;

const wordsOf = (inside: string): string[] => inside.trim().split('.');

/** Each is a list of words, such as `['api', 'url']`. */
export const referencesIn = (text: string): string[][] =>
  [...text.matchAll(REFERENCE)].flatMap(([, dollars = '', inside = '']) =>
    dollars.length % 2 === 1 ? [wordsOf(inside)] : [],
  );

export const withoutReferences = (text: string): string => text.replaceAll(REFERENCE, ' ');

export const refersToStore = (text: string): boolean =>
  referencesIn(text).some(([first = '']) => STORES.includes(first));

export const refersToAddress = (text: string): boolean =>
  referencesIn(text).some(([first = '', field = '']) => !STORES.includes(first) && FOLLOW_DOMAIN.includes(field));

export const referenceTo = (key: string, field: AppField): string => `\${{${key}.${field}}}`;

/** An app of the file in one cluster. */
export interface Addressed {
  readonly key: string;
  readonly name: string;
  /** Where browsers reach it, without a slash at its end. */
  readonly url: string;
}

export const fieldsOfAddress = ({ name, url }: Addressed): Record<AppField, string> => ({
  url,
  host: new URL(url).hostname,
  socketUrl: url.replace('http', 'ws'),
  internalUrl: internalAddress(name),
  internalHost: internalHost(name),
  localHost: localHost(name),
});

/** Puts in the addresses of the apps. */
export const fillIn = (text: string, apps: readonly Addressed[]): string =>
  text.replaceAll(REFERENCE, (whole, dollars: string, inside: string) => {
    const [first = '', field] = wordsOf(inside);
    if (STORES.includes(first)) return whole;
    const app = dollars.length % 2 === 1 ? apps.find(({ key }) => key === first) : undefined;
    const filled = app === undefined ? `{{${inside}}}` : fieldsOfAddress(app)[field as AppField];
    return '$'.repeat(Math.floor(dollars.length / 2)) + filled;
  });

/** Makes `fillIn` leave a text as it is. */
export const escapeReferences = (text: string): string =>
  text.replaceAll(REFERENCE, (whole, dollars: string, inside: string) =>
    STORES.includes(wordsOf(inside)[0] ?? '') ? whole : dollars + whole,
  );

/** The reference to a database's URL. The app's first database has an empty name. */
export const referenceToDatabase = (name: string): string =>
  `\${{${['database', name, 'url'].filter(Boolean).join('.')}}}`;

/** Such as `postgresql+asyncpg://${{database.user}}:${{database.password}}@${{database.host}}`, which has no word of its own. */
export const hasOnlyReferences = (text: string): boolean =>
  withoutReferences(text) !== text && /^(?:[a-z+:\d]{1,40}:\/\/)?[\s:/@,[\]"]*$/.test(withoutReferences(text));
