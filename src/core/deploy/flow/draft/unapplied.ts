/** Adds comments to the draft of running apps, for what the project's files ask for and the apps lack. */
import type { DraftedApp } from '../../file/draft';
import { inline, type Json } from '../../file/print';
import type { AppKeys } from '../../file/schema';

const SINGLE = [
  'folder',
  'dockerfile',
  'stage',
  'image',
  'port',
  'database',
  'redis',
  'uploads',
  'internalName',
  'release',
  'health',
  'stickySessions',
] as const;
const BLOCKS = ['paths', 'processes', 'env'] as const;
const NOT_APPLIED = "The project's files ask for this, but it was not applied";

type Values = Readonly<Record<string, Json | undefined>>;

/** A question for a variable, or a number of processes, is no edit of what the app has. */
const isText = (value: Json): boolean => typeof value !== 'object' || Object.hasOwn(value, 'command');

function withComments(running: DraftedApp, guessed: DraftedApp): DraftedApp {
  const reasons = new Map(running.reasons);
  function compare(prefix: string, has: Values, asked: Values, offered: Values): Values {
    const lacking = Object.entries({ ...offered, ...asked }).filter(([key, value]) => {
      const own = has[key];
      if (value === undefined) return false;
      if (own === undefined)
        reasons.set(prefix + key, asked[key] === undefined ? (guessed.reasons.get(prefix + key) ?? '') : NOT_APPLIED);
      else if (asked[key] !== undefined && isText(value) && inline(own) !== inline(value))
        reasons.set(prefix + key, `The project's files have ${inline(value)}, which was not applied`);
      return own === undefined;
    });
    return Object.fromEntries(lacking);
  }
  const single = (keys: AppKeys): Values =>
    Object.fromEntries(SINGLE.flatMap((key) => (keys[key] ? [[key, keys[key]]] : [])));
  const offered = {
    ...compare('', single(running.set), single(guessed.set), single(guessed.offered)),
    ...Object.fromEntries(
      BLOCKS.map((key) => [
        key,
        compare(`${key}/`, running.set[key] ?? {}, guessed.set[key] ?? {}, guessed.offered[key] ?? {}),
      ]),
    ),
    init: running.set.database === undefined ? guessed.set.init : undefined,
  };
  return { ...running, offered, reasons };
}

/** Both lists begin with the folder's own app. A service that has no app yet becomes a comment as a whole. */
export function withUnapplied(running: readonly DraftedApp[], guessed: readonly DraftedApp[]): DraftedApp[] {
  const guesses = running.map(({ key }, index) =>
    index === 0 ? guessed[0] : guessed.find((each) => each.key === key),
  );
  return [
    ...running.map((app, index) => (guesses[index] === undefined ? app : withComments(app, guesses[index]))),
    ...guessed.flatMap((app) => (guesses.includes(app) ? [] : { ...app, isOffered: true })),
  ];
}
