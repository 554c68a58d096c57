/** Hides secrets in the output of a build, line by line. */
import { unescape } from 'node:querystring';
import { HIDDEN, hiderOf, type Hide } from './mask';

/** Long lines of output are split, so a value is looked for in pieces. Shorter ones would match all over the output. */
const PIECE = /.{4,64}(?:.{1,3}$)?/g;

export const buildHider = (secrets: readonly string[]): Hide =>
  hiderOf(secrets.flatMap((secret) => secret.split(/[\r\n]/)).flatMap((line) => line.trim().match(PIECE) ?? []));

/** Within a URL, it also hides a password that is too short to be a piece. */
export function proxyHider(urls: readonly string[]): Hide {
  const passwords = urls.flatMap((url) => (URL.canParse(url) && new URL(url).password) || []);
  const hideInUrls = hiderOf(passwords, (text, password) => text.replaceAll(`:${password}@`, `:${HIDDEN}@`));
  const hide = buildHider(passwords.flatMap((password) => [password, unescape(password)]));
  return (line) => hide(hideInUrls(line));
}
