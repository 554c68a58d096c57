import { DATABASE_VARIABLE } from '../../../../model/database';
import { joinNames } from '../../../../model/format';
import { REDIS_VARIABLE } from '../../../../model/redis';
import { shortenDrizzlePush } from '../../frameworks/drizzle';
import { MAX_NAMED_VALUES } from '../plan';

/** The words for each kind of finding. The compiler fails if a kind has none. */
export type Wording<Found extends { readonly kind: string }, Text = string> = {
  readonly [Kind in Found['kind']]: (found: Found & { readonly kind: Kind }) => Text;
};

export const say = <Found extends { readonly kind: string }, Text>(wording: Wording<Found, Text>, found: Found): Text =>
  wording[found.kind as Found['kind']](found);

export const STORE_WORDS = {
  database: { title: 'PostgreSQL database', variable: DATABASE_VARIABLE },
  redis: { title: 'Redis', variable: REDIS_VARIABLE },
} as const;

/** Hides what a command may have of passwords. */
export const showCommand = (command: string): string =>
  shortenDrizzlePush(command)
    .replaceAll(/export \w+=\S*; |\$ENTRYPOINT /g, '')
    .replaceAll(/(:\/\/)[^\s/]{1,200}@|((?:pass|secret|token|key|auth)[\w-]{0,30}[= ])[^\s-]\S*/gi, '$1$2***')
    .replace('$CMD', "the image's command");

/** A plan shows only the names of values. */
export const listValues = (names: readonly string[]): string => joinNames(names, MAX_NAMED_VALUES);
