/** What the primary domain of an app means for its other domains. */
import type { AppSettings } from './appSettings';
import { isWildcard } from './wildcards';

type Settings = Partial<Pick<AppSettings, 'primaryDomain'>> | undefined;

/** The other domains keep their order. */
export const withPrimaryFirst = (domains: readonly string[], settings: Settings): string[] =>
  domains.toSorted((a, b) => Number(b === settings?.primaryDomain) - Number(a === settings?.primaryDomain));

/** Where the routers send the visitors of `domain`. Undefined: the app answers there. */
export function redirectTargetOf(domain: string, settings: Settings): string | undefined {
  const primary = settings?.primaryDomain ?? domain;
  return primary === domain || isWildcard(domain) ? undefined : primary;
}

/** For a domain that has just been added. */
export function warnOfRedirect(domain: string, settings: Settings): string | undefined {
  const target = redirectTargetOf(domain, settings);
  return (
    target &&
    `${domain} will only redirect to the primary domain ${target}. To serve the app there, change or remove the primary domain in App Settings.`
  );
}
