/** How a value is written into the file. No name has to be judged secret, because only what is known to be harmless is written. */
import { isDeepStrictEqual } from 'node:util';
import { KEY, type Secret } from '../../../../model/generatedSecrets';
import { internalAddress, internalHost, localHost } from '../../../../model/names';
import { escapeReferences, referenceTo, withoutReferences } from '../../../file/references';
import type { AppKeys } from '../../../file/schema';
import { addressMark, hostMark, socketMark, type Plan } from '../plan';

export type DeclaredValue = NonNullable<AppKeys['env']>[string];

export const ASK = { ask: true } as const;

/** The key of each app by its name. */
export type Keys = ReadonlyMap<string, string>;

/** Replaces whole addresses and host names only. */
export const replaceAddress = (text: string, address: string, reference: string): string =>
  text
    .split(address)
    .reduce(
      (before, after) => before + (/[\w.-]$/.test(before) || /^[\w-]|^\.\w/.test(after) ? address : reference) + after,
    );

/** For a value of a plan. */
export function withReferences(value: string, keys: Keys): string {
  let text = escapeReferences(value);
  for (const [app, key] of keys) {
    text = text
      .replaceAll(addressMark(app), () => referenceTo(key, 'url'))
      .replaceAll(hostMark(app), () => referenceTo(key, 'host'))
      .replaceAll(socketMark(app), () => referenceTo(key, 'socketUrl'));
    text = replaceAddress(text, internalAddress(app), referenceTo(key, 'internalUrl'));
    text = replaceAddress(text, internalHost(app), referenceTo(key, 'internalHost'));
    text = replaceAddress(text, localHost(app), referenceTo(key, 'localHost'));
  }
  return text;
}

/** Such as `postgresql+asyncpg://${{database.user}}:${{database.password}}@${{database.host}}`, which has no word of its own. */
export const hasOnlyReferences = (text: string): boolean =>
  withoutReferences(text) !== text && /^(?:[a-z+:\d]{1,40}:\/\/)?[\s:/@,[\]"]*$/.test(withoutReferences(text));

export function generated({ bytes, encoding, prefix, count }: Secret): DeclaredValue {
  const shape = {
    ...(bytes !== KEY.bytes && { bytes }),
    ...(encoding !== KEY.encoding && { encoding }),
    ...(prefix !== undefined && { prefix }),
    ...(count !== undefined && { count }),
  };
  return { generate: isDeepStrictEqual(shape, {}) ? true : shape };
}

/** What the plan of a fresh clone has or offers for one name of an app. */
export const valuesInClone = ({ lines }: Plan, app: string, name: string): (string | Secret)[] =>
  lines.flatMap((line) => (line.app === app && line.kind === 'values' ? (line.values.get(name) ?? []) : []));

/** They are the plan's own words, such as `production`, even where only `.env` has their names. */
export const productionValuesOf = (plan: Plan | undefined, app: string): Map<string, string | Secret> =>
  new Map(
    plan?.lines.flatMap((line) =>
      line.app === app && line.kind === 'values' && line.id.endsWith('/productionValues') ? [...line.values] : [],
    ),
  );
