/** Which variables of the user's .env files may be sent. A plan and a deis.jsonc both follow these rules. */
import path from 'node:path';
import { showsSecret } from '../../hiding/showsSecret';
import { isPublicName } from '../../model/apps/buildVariables';
import { joinNames } from '../../model/format';
import { ENV_FILES } from '../source/publicVariables';
import { hostIn, isLocal } from './hosts';

/** A secret that is a copy of the example's, or only asks to be changed, is not the user's own. */
export const isOnlyExample = (name: string, text: string, example: string | undefined): boolean =>
  showsSecret([name, text]) && (text === example || /^change[\W_]?(?:me|this)/i.test(text));

const WORD_OR_NUMBER = /^(?:[A-Z]?[a-z]*|[A-Z]+)\d*$/;

const looksRandom = (text: string): boolean =>
  text.length >= 32 &&
  !/secret|change|insecure/i.test(text) &&
  !text.split(/[\W_]+/).every((part) => WORD_OR_NUMBER.test(part));

/**
 * Whether the user's value takes the place of a generated one, because her data may be readable only with it. A secret of any other name may
 * guard or sign logins, so it does not if it can be guessed: anyone could then log in.
 */
export const replacesGenerated = (name: string, text: string): boolean =>
  /CRYPT|SALT|PEPPER/i.test(name) || looksRandom(text);

/** A list of hosts or origins can have these anywhere. */
const ON_THIS_COMPUTER = /\blocalhost\b|\b127\.0\.0\.1\b|\bhost\.docker\.internal\b/;

export const pointsToThisComputer = (name: string, text: string): boolean =>
  ON_THIS_COMPUTER.test(text) || isLocal(hostIn(name, text));

const MODE = /(?:^|_)(?:ENV|ENVIRONMENT|MODE|STAGE|PROFILE|PROFILES_ACTIVE)$/i;
const DEBUG = /(?:^|(?<!(?:^|_)(?:NO|DISABLE))_)DEBUG(?:_MODE|_ENABLED)?$/i;
const OFF = /^(?:|0|f|false|n|no|off|none|null|disabled?|prod|production|release)$/i;
/** A level, or a list of loggers such as `shop:*`. Another text, such as an address, may be no switch at all. */
const ON = /^(?:[1-9]|t|true|y|yes|on|enabled?|all|verbose)$|^[\w:, -]*\*[\w:,* -]*$/i;

const OWN_MODE =
  /^(?:(?:APP|NODE|RAILS|RACK|FLASK|DJANGO|MIX|GIN|GO|ASPNETCORE|DOTNET|SPRING)_)?(?:ENV|ENVIRONMENT|MODE|PROFILES_ACTIVE)$/i;

export const namesDebugMode = (name: string): boolean => DEBUG.test(name);

/** As in `APP_ENV=local` or `SHOP_DEBUG=true`. */
export const choosesDevelopment = (name: string, text: string): boolean =>
  (MODE.test(name) && /^(?:local|dev|develop|development|debug)$/i.test(text)) ||
  (DEBUG.test(name) && /^(?:1|true|on|yes)$/i.test(text));

/** It is never sent. A variable such as `PAYMENTS_ENV=development` is, because the app might use the real service without it. */
export function isDebugSwitch(name: string, text: string): boolean {
  if (name === 'DJANGO_SETTINGS_MODULE') return /\.(?:local|dev|development|debug|test)$/.test(text);
  if (OWN_MODE.test(name)) return text === 'test' || choosesDevelopment(name, text);
  // These take the names of any loggers.
  if (/^(?:NODE_)?DEBUG$/i.test(name)) return !OFF.test(text);
  return DEBUG.test(name) && (ON.test(text) || choosesDevelopment(name, text));
}

export const choosesProduction = (name: string, text: string): boolean =>
  (MODE.test(name) && /^(?:prod|production|release)$/i.test(text)) || (DEBUG.test(name) && /^(?:0|false)$/i.test(text));

/**
 * The user chooses one of `ENV_FILES`, which stands for it and those that it overrides. A public variable always comes from the file that
 * wins in the build, because the app's override would outrank that one.
 */
export const isReadWith = (chosen: string | undefined, name: string, source: string): boolean =>
  chosen === undefined ||
  isPublicName(name) ||
  ENV_FILES.indexOf(path.posix.basename(source)) <= ENV_FILES.indexOf(chosen);

/** The name of a variable, and the path of its file. */
type Sourced = readonly [name: string, source: string];

/** Of the choices for all `ENV_FILES`, those that add something to the one before. */
export function distinctChoices<Choice>(
  choices: readonly Choice[],
  sentBy: (choice: Choice) => readonly Sourced[],
): Choice[] {
  const sent = choices.map((choice) => sentBy(choice).toSorted().join());
  return choices.filter((_, index) => sent[index] !== '' && sent[index] !== sent[index - 1]);
}

/** Such as `A, B from .env; C from api/.env`. */
export function describeSources(values: readonly Sourced[]): string {
  const namesIn = (file: string) => new Set(values.flatMap(([name, source]) => (source === file ? name : [])));
  const files = new Set(values.map(([, source]) => source));
  return [...files].map((file) => `${joinNames([...namesIn(file)], 50)} from ${file}`).join('; ');
}
