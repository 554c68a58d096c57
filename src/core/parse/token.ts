import { cleanText } from '../model/format';

/** An API token, or why the text is not one. */
export type ParsedToken = { readonly token: string } | { readonly problem: string };

/** Text before a token in a shell, in PowerShell, in a settings file and in an HTTP header. */
const PREFIXES = [/^(?:export|set)\s+(?=\S)/i, /^(?:\$env:)?[a-z_][\w.-]*\s*[=:]\s*(?=[^\s=])/i, /^bearer\s+(?=\S)/i];

/** Extracts the token from copied text such as `"…"`, `Bearer …`, `NAME=…` and `export NAME='…'`. */
export function parseToken(given: string): ParsedToken {
  let token = cleanText(given);
  for (let before = ''; before !== token;) {
    before = token;
    for (const prefix of PREFIXES) token = token.replace(prefix, '');
    token = cleanText(token.replace(/[;,]$/, ''));
  }
  if (token === '') return { problem: 'Paste the token here.' };
  if (/\s/.test(token)) return { problem: 'The text contains spaces. Paste only the token.' };
  // Other characters are not allowed in an HTTP header.
  return /^[!-~]+$/.test(token) ? { token } : { problem: 'The token contains invalid characters. Copy it again.' };
}
