/** A wildcard such as `*.shop.example` stands for one level of subdomains, as it does in a certificate. */

export const isWildcard = (domain: string): boolean => domain.startsWith('*.');

export const withoutWildcards = (domains: readonly string[]): string[] => domains.filter((each) => !isWildcard(each));

/** The name without its first label. */
export const parentOf = (domain: string): string => domain.replace(/^[^.]*\.?/, '');

/** Whether `name` is `domain`, or a wildcard that stands for it. */
export const covers = (name: string, domain: string): boolean => name === domain || name === `*.${parentOf(domain)}`;
