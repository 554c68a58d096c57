import { domainToASCII } from 'node:url';
import { MAX_PROCESSES } from '../../defaults/apps';
import { invalidInput } from '../errors';
import { joinNames, cleanText } from '../format';

type Rule = (text: string) => string | undefined;

/** What a platform accepts. Each rule returns the problem, or undefined. */
export interface AppRules {
  readonly maxNameLength: number;
  /** An image may name its port by the variable PORT instead of EXPOSE. Absent: false. */
  readonly readsPortVariable?: boolean;
  readonly appNameProblem: Rule;
  readonly configKeyProblem: Rule;
  /** Never shows the value, which may be a secret. */
  readonly configValueProblem: (value: string, key?: string) => string | undefined;
  /** For the result of `cleanDomain`. */
  readonly domainProblem: Rule;
  readonly processTypeProblem: Rule;
  readonly commandProblem: Rule;
  readonly imageProblem: Rule;
}

/** @throws ClusterError invalidInput, if there is a problem */
export function refuse(problem: string | undefined): void {
  if (problem !== undefined) throw invalidInput(problem);
}

/** @throws ClusterError invalidInput unless it is one of the app's `domains` */
export function requireDomain(app: string, domain: string, domains: readonly string[]): void {
  if (!domains.includes(domain))
    refuse(`${app} has no domain ${domain}. Its domains: ${joinNames(domains) || 'none'}.`);
}

/** Makes a valid name of a folder's name. Undefined if nothing of it is left. */
export function suggestAppName(rules: AppRules, text: string): string | undefined {
  const name = text
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, rules.maxNameLength)
    .replace(/^-|-$/g, '');
  return rules.appNameProblem(name) === undefined ? name : undefined;
}

/** `https://WWW.Example.com/` means www.example.com, and `bäckerei.example` the `xn--` form that browsers send. */
export function cleanDomain(given: string): string {
  const domain = cleanText(given)
    .replace(/^[a-z]+:\/+/i, '')
    .replace(/\/+$/, '');
  // The conversion would drop a path, and decode escapes.
  const isInternational = /\P{ASCII}/u.test(domain) && /^[\P{ASCII}\w.*-]+$/u.test(domain);
  return ((isInternational && domainToASCII(domain)) || domain).replace(/\.$/, '').toLowerCase();
}

export const processCountProblem = (text: string): string | undefined =>
  /^\d{1,3}$/.test(text.trim()) && Number(text) <= MAX_PROCESSES
    ? undefined
    : `Enter a whole number from 0 to ${MAX_PROCESSES}.`;
