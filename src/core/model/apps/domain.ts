import { domainToASCII } from 'node:url';
import { checkLabels } from '../nameRules';
import { cleanText } from '../format';

/** Apps get names below the domain, and a full name has at most 253 characters (RFC 1035). */
const MAX_LENGTH = 200;

/** The normalized domain, or why the input is not a domain. */
export type ParsedDomain = { readonly domain: string } | { readonly problem: string };

/** `https://Example.COM/`, `example.com.` and `*.example.com` all mean example.com. */
export function parseDomain(given: string): ParsedDomain {
  const domain = cleanText(given)
    .replace(/^(?:https?:|[a-z][a-z0-9+.-]*:\/\/)\/*/i, '')
    .replace(/\/+$/, '')
    .replace(/^\*?\./, '')
    .replace(/\.$/, '')
    .toLowerCase();
  const problem = findProblem(domain);
  return problem === undefined ? { domain } : { problem };
}

/** Validates the input of a text box. */
export function domainProblem(given: string): string | undefined {
  const parsed = parseDomain(given);
  return 'problem' in parsed ? parsed.problem : undefined;
}

function findProblem(domain: string): string | undefined {
  if (domain === '') return 'The platform needs a domain, such as example.com.';
  const shown = `"${domain.length > 60 ? `${domain.slice(0, 60)}…` : domain}"`;
  return (
    findExtraPart(domain, shown) ??
    findWrongCharacter(domain, shown) ??
    checkLabels(domain) ??
    findNumericEnd(domain, shown) ??
    (domain.length > MAX_LENGTH
      ? `The domain is too long: ${domain.length} characters. The limit is ${MAX_LENGTH}, which leaves room for the subdomains of apps.`
      : undefined)
  );
}

/** Parts of a URL or an address that don't belong to the domain. */
function findExtraPart(domain: string, shown: string): string | undefined {
  if (/^\d+\.\d+\.\d+\.\d+$/.test(domain)) {
    return `${shown} is an IP address, which can't have subdomains. Use ${domain.replaceAll('.', '-')}.sslip.io instead.`;
  }
  if (/^\[?[0-9a-f:.]*\]?$/.test(domain) && domain.split(':').length > 2)
    return `${shown} is an IP address, which can't have subdomains. Use a domain.`;
  if (domain.includes('@')) {
    return `${shown} is an email address. Remove everything up to the @.`;
  }
  const [, host = '', rest = ''] = /^([^/?#]*)([/?#].*)$/s.exec(domain) ?? [];
  if (rest !== '') return `A domain has no path. Remove "${rest.slice(0, 60)}"${host === '' ? '' : ` after ${host}`}.`;
  const port = /:\d*$/.exec(domain)?.[0];
  return port === undefined ? undefined : `A domain has no port. Remove "${port}": the platform uses ports 80 and 443.`;
}

function findWrongCharacter(domain: string, shown: string): string | undefined {
  if (/\s/.test(domain)) return `${shown} contains a space. Remove it.`;
  if (domain.includes('_')) return `${shown} contains an underscore. Use a dash instead.`;
  if (/[^\0-\x7f]/.test(domain)) {
    const ascii = domainToASCII(domain);
    return ascii === ''
      ? `${shown} contains characters that are not allowed in domains.`
      : `Use the ASCII form of ${shown}: ${ascii}.`;
  }
  const wrong = /[^a-z0-9.-]/.exec(domain)?.[0];
  return wrong === undefined
    ? undefined
    : `${shown} contains ${JSON.stringify(wrong)}. Use only letters, digits, dashes and dots.`;
}

function findNumericEnd(domain: string, shown: string): string | undefined {
  return /(?:^|\.)\d+$/.test(domain)
    ? `${shown} ends in a number, so browsers treat it as an IP address. The last part needs a letter.`
    : undefined;
}
