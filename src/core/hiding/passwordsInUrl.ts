import querystring from 'node:querystring';

/** A password with a slash or an @ that is not encoded makes a URL ambiguous, so these find its end in both ways. */
const READINGS = [/:\/\/[^\s:/]{0,100}:([^\s/]{1,300})@/, /:\/\/[^\s:/]{0,100}:(\S{1,300})@/];

/** What may be the password of the URL in a value, as it is written and decoded. */
export function passwordsInUrl(value: string): string[] {
  const written = READINGS.flatMap((reading) => reading.exec(value)?.[1] ?? []);
  return [...new Set(written.flatMap((password) => [password, querystring.unescape(password)]))];
}
