/** A diagnosis is made from an app's output as it was printed. Only afterwards is what it quotes of that output hidden. */
import { HIDDEN } from './mask';

/** The password in a URL, and what follows the scheme in a header for a login. */
const CREDENTIALS =
  /(:\/\/[^\s:/@]{0,100}:)[^\s/]{1,300}(?=@)|(\b(?:Bearer|Basic) )(?=\S{0,100}[\d=A-Z])[\w.~+/=-]{6,}/g;

/** A field in JSON, in a form, in a printed object or in a header. JSON inside of JSON has backslashes before its quotes. */
const SECRET_FIELD = new RegExp(
  String.raw`((?:pass(?:word|wd|phrase|code)|\bpass|pwd|secret|token|(?:api|access|private|secret)[_-]?key|cookie|authorization|\botp|\bpin)` +
    String.raw`(?:[_-]?(?:hash|confirm(?:ation)?|\d))?\\?["']?(?: ?=> ?|: ?|=| = |(?<=password) (?=['\x60])))` +
    String.raw`(?:(\\?["'\x60])(?:(?!\2)(?:\\.|.))*|(?:Bearer |Basic )?[^\s,;&}]+)`,
  'gi',
);

/** These headers have several words, any of which may be the secret. */
const SECRET_HEADER = /(\b(?:Authorization|Cookie): ?)(?!["'\\]).*/gi;

/** Names in code have few digits, their words have more than one letter, and no word is as long as a token. */
function isRandom(word: string): boolean {
  const count = (pattern: RegExp): number => word.match(pattern)?.length ?? 0;
  if (/^[a-z]+(?:[A-Z][a-z]+){1,8}$/.test(word) && count(/[a-z]{3,}/g) >= 2 && count(/[aeiou]/gi) >= word.length / 4)
    return false;
  return (
    count(/\d[a-z]|[a-z]\d/gi) >= 3 || 5 * count(/[a-z][A-Z]/g) > word.length || /[a-z\d]{24}|[A-Z\d]{24}/.test(word)
  );
}

/** Hides what an app's users and services have sent it, which is in none of its values. */
export const hideCredentials = (text: string): string =>
  text
    .replace(SECRET_HEADER, `$1${HIDDEN}`)
    .replaceAll(SECRET_FIELD, `$1$2${HIDDEN}`)
    .replaceAll(CREDENTIALS, `$1$2${HIDDEN}`)
    .replaceAll(/\beyJ[\w.-]{10,}/g, HIDDEN)
    .replaceAll(/[\w+-]{16,}/g, (word) => (isRandom(word) ? HIDDEN : word));

/**
 * A cause has the app's words between its first and its last quote, and in the names of files and modules. Short words outside the
 * quotes are left alone, because they are ours, even if the app has a value such as "file".
 */
export const hideInCause = (cause: string, hideValues: (text: string) => string): string =>
  cause.replaceAll(/".*"|[^\s"]{10,}/g, (part) => {
    const hidden = hideValues(part);
    const [, quoted, end] = /^"(.*?)(…?")$/.exec(hidden) ?? [];
    return quoted === undefined ? hidden : `"${hideCredentials(quoted)}${end ?? ''}`;
  });
