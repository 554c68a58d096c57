/** Words that values share with every log, and that tell nothing about an app. */
import { passwordsInUrl } from './passwordsInUrl';
import { showsSecret, type EnvVariable } from './showsSecret';

const WORDS = [
  'production prod development staging test local default none',
  'True False TRUE FALSE None',
  'trace debug info warn warning error json',
  'database postgres postgresql pgsql mysql sqlite mongodb redis localhost public http https smtp',
].flatMap((line) => line.split(' '));

/** The value of such a name is one of a few words that a program offers. */
const CHOICE =
  /(?:^|_)(?:ENV|ENVIRONMENT|PROFILES_ACTIVE|MODE|LEVEL|FORMAT|TYPE|DIALECT|DRIVER|ADAPTER|ENGINE|PLATFORM|PROVIDER)$/i;

/** Of a URL, the scheme, the host and the path may be ordinary. Of any other secret, every part counts. */
function secretWordsOf([, value]: EnvVariable): string[] {
  const passwords = passwordsInUrl(value);
  const secret = passwords.length === 0 ? value : [...passwords, value.split('?').slice(1)].join(' ');
  return secret.toLowerCase().split(/[\s=;:"&@/#,]/);
}

/** Those of `words` that no secret among `values` has, with or without a slash before them. */
export function withoutSecretWords(words: readonly string[], values: readonly EnvVariable[]): string[] {
  const secret = new Set(values.filter(showsSecret).flatMap(secretWordsOf));
  return words.filter((word) => !secret.has(word.toLowerCase().replace(/^\//, '')));
}

/** They stay readable, unless a secret among `values` has the same word. */
export function ordinaryWordsOf(values: readonly EnvVariable[]): string[] {
  const chosen = values.flatMap(([name, value]) => (CHOICE.test(name) && /^[a-z]{4,15}$/i.test(value) ? value : []));
  return withoutSecretWords([...WORDS, ...chosen], values);
}
