/**
 * One pattern of a .dockerignore, by the rules of Docker's moby/patternmatcher. It is no regular expression, because matching one
 * can take exponential time.
 */
export interface IgnorePattern {
  /** `name` is a whole path with slashes. */
  matches(name: string): boolean;
  mayMatchBelow(folder: string): boolean;
}

interface Part {
  readonly accepts: (character: string) => boolean;
  /** Any number of characters, not one. */
  readonly repeats?: boolean;
  /** This part and the next one are optional, but only together. */
  readonly isOptionalPair?: boolean;
}

const just = (wanted: string): Part => ({ accepts: (character) => character === wanted });
const IN_NAME: Part = { accepts: (character) => character !== '/' };
const ANYTHING: Part = { accepts: () => true, repeats: true };

const TOKEN = /\*\*\/?|\[\^?\]?(?:\[:[a-z]+:\]|\\.|(?!\[:[a-z]+:\])[^\]\\])*\]|\\.|./gsu;
const CLASS_MEMBER = /\[:([a-z]+):\]|(\\.|.)(?:-(\\.|.))?/gsu;
const NAMED_CLASSES: ReadonlyMap<string, RegExp> = new Map([
  ['alnum', /[\dA-Za-z]/],
  ['alpha', /[A-Za-z]/],
  ['digit', /\d/],
  ['lower', /[a-z]/],
  ['space', /\s/],
  ['upper', /[A-Z]/],
  ['xdigit', /[\dA-Fa-f]/],
]);

/** @throws SyntaxError with what to do */
export function compilePattern(pattern: string): IgnorePattern {
  const tokens = pattern.match(TOKEN) ?? [];
  // In Docker, `**.log` matches every name with that end, but `**.l?g` matches `.log` only.
  const isSuffix = /^\*\*[^/*?[\]\\][^*?[\]\\]*$/.test(pattern);
  const parts = tokens.flatMap((token, index) => partsOf(token, isSuffix || index === tokens.length - 1));
  // Most names fail this test, which is much faster.
  const end = pattern.split(/[/*?\]]|\\./su).at(-1) ?? '';
  return {
    matches: (name) => name.endsWith(end) && follow(parts, name).has(parts.length),
    mayMatchBelow: (folder) => follow(parts, `${folder}/`).size > 0,
  };
}

function partsOf(token: string, endsAnywhere: boolean): Part[] {
  if (token.startsWith('**')) return endsAnywhere ? [ANYTHING] : [{ ...ANYTHING, isOptionalPair: true }, just('/')];
  if (token === '*') return [{ ...IN_NAME, repeats: true }];
  if (token === '?') return [IN_NAME];
  if (token === '\\') throw new SyntaxError('it ends with a backslash. Write / between folders');
  if (/^\[\^?\]?$/.test(token))
    throw new SyntaxError('a [ is empty or not closed. Write \\[ to match a literal bracket');
  return [token.startsWith('[') ? classOf(token.slice(1, -1)) : just(unescape(token))];
}

const unescape = (token: string): string => token.replace(/^\\/, '');

/** `^` negates, `!` does not. */
function classOf(text: string): Part {
  const isNegated = text.startsWith('^');
  const members = [...text.slice(isNegated ? 1 : 0).matchAll(CLASS_MEMBER)].map(([all, name, from = '', to = from]) => {
    const named = NAMED_CLASSES.get(name ?? '');
    if (named !== undefined) return (character: string) => named.test(character);
    const low = unescape(from);
    const high = unescape(to);
    if (name !== undefined || low > high) {
      throw new SyntaxError(`${all} is not a valid character range. Write \\[ to match a literal bracket`);
    }
    return (character: string) => low <= character && character <= high;
  });
  return { accepts: (character) => members.some((has) => has(character)) !== isNegated };
}

/** The positions in `parts` that the text can lead to. */
function follow(parts: readonly Part[], text: string): Set<number> {
  let positions = new Set<number>();
  let entered = new Set<number>();
  const stayAt = (position: number): void => {
    positions.add(position);
    if (parts[position]?.repeats === true) enter(position + 1);
  };
  const enter = (position: number): void => {
    if (entered.has(position)) return;
    entered.add(position);
    if (parts[position]?.isOptionalPair === true) enter(position + 2);
    stayAt(position);
  };
  enter(0);
  for (const character of text) {
    const before = positions;
    [positions, entered] = [new Set(), new Set()];
    for (const position of before) {
      const part = parts[position];
      if (part?.accepts(character) !== true) continue;
      if (part.repeats === true) stayAt(position);
      else enter(position + 1);
    }
    if (positions.size === 0) break;
  }
  return positions;
}
