/** Recognizes a value that a line of the file has given under addresses that are no longer known. */
import { appNameOf } from './appFile';
import { fillIn, referencesIn } from './references';

const ANY_HOST = 'any-address.invalid';
/** It takes the whole name, so the time of a match grows only with the length of the value. */
const HOST = String.raw`[\w.-]+(?![\w.-])`;

const itemsOf = (text: string): string[] => text.split(/[\s,"[\]]+/);

function fitsItem(item: string, value: string): boolean {
  if (!item.includes(ANY_HOST)) return item === value;
  const pattern = item
    .replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')
    .replaceAll(/(?:(http|ws):\/\/)?any-address\\\.invalid/g, (_, scheme: string | undefined) =>
      scheme === undefined ? HOST : String.raw`${scheme}s?://${HOST}(?::\d+)?`,
    );
  return new RegExp(`^${pattern}$`).test(value);
}

/** An item with an address may repeat, because a list gains each new domain. */
function fitsItems(line: readonly string[], value: readonly string[]): boolean {
  let places = [0];
  for (const item of value) {
    const candidates = new Set(places.flatMap((at) => (line[at - 1]?.includes(ANY_HOST) === true ? [at - 1, at] : at)));
    places = [...candidates].filter((at) => at < line.length && fitsItem(line[at] ?? '', item)).map((at) => at + 1);
  }
  return places.includes(line.length);
}

/** The names of the apps follow from `site`, but which key comes first is not known. */
export function fitsAnyAddress(text: string, value: string, site: string): boolean {
  const keys = [...new Set(referencesIn(text).map(([key = '']) => key))];
  return [undefined, ...keys].some((first) => {
    const apps = keys.map((key) => ({
      key,
      name: key === first ? site : appNameOf(site, key),
      url: `http://${ANY_HOST}`,
    }));
    const line = fillIn(text, apps);
    return line.includes(ANY_HOST) ? fitsItems(itemsOf(line), itemsOf(value)) : line === value;
  });
}
