/** How databases sort text. Nodes have none of glibc's locales, so ICU, which Debian's PostgreSQL includes, stands in for them. */
import { quoteText } from './sql';

export interface Collation {
  /** `builtin` sorts by code point. */
  readonly provider: 'icu' | 'builtin';
  readonly locale: string;
  readonly rules?: string | undefined;
}

/** glibc compares spaces, punctuation and symbols only between texts that are otherwise equal. These options make ICU do that too. */
const LIKE_GLIBC = '-u-ka-shifted-kv-symbol';

/** The order of en_US.UTF-8, which most hosts and Docker's image have. */
export const DEFAULT_COLLATION: Collation = { provider: 'icu', locale: `en-US${LIKE_GLIBC}` };

const SCRIPTS: Readonly<Record<string, string>> = { latin: 'Latn', cyrillic: 'Cyrl' };

/** Windows has names such as German_Germany.1252, and sorts much as ICU does without options. */
function codeOfLanguage(name: string): string | undefined {
  const names = new Intl.DisplayNames('en', { type: 'language' });
  const letters = 'abcdefghijklmnopqrstuvwxyz'.split('');
  return letters.flatMap((first) => letters.map((second) => first + second)).find((code) => names.of(code) === name);
}

/** What sorts like a locale of the operating system, such as de_DE.UTF-8. `ctype` is the locale that tells upper from lower case. */
export function collationLike(locale: string, ctype = locale): Collation | undefined {
  if (/^(?:C|POSIX|pg_unicode_fast)(?:\.|$)/i.test(locale))
    return { provider: 'builtin', locale: /^(?:C|POSIX)$/.test(ctype) ? 'C' : 'C.UTF-8' };
  const [, language, region, variant = ''] =
    /^([a-z]{2,3})(?:[_-]([A-Z]{2}))?(?:[.-][\w-]+)?(?:@(\w+))?$/.exec(locale) ?? [];
  if (language === undefined) {
    const code = codeOfLanguage(locale.replace(/[_ ].*/s, ''));
    return code === undefined ? undefined : { provider: 'icu', locale: code };
  }
  const tag = [language, Object.hasOwn(SCRIPTS, variant) ? SCRIPTS[variant] : undefined, region].filter(Boolean);
  return { provider: 'icu', locale: tag.join('-') + (locale.endsWith('-x-icu') ? '' : LIKE_GLIBC) };
}

/** The options of CREATE DATABASE. Text search and pg_trgm still ask glibc which characters are letters, and C.UTF-8 knows them all. */
export const databaseOptions = ({ provider, locale, rules }: Collation = DEFAULT_COLLATION): string =>
  `TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8' LOCALE_PROVIDER ${provider} ${provider}_locale ${quoteText(locale)}` +
  (rules === undefined ? '' : ` ICU_RULES ${quoteText(rules)}`);

/** Creating all of ICU's would take most of a second. A restore adds any other that its dump names. */
const COMMON_LOCALES =
  `cs_CZ da_DK de_AT de_CH de_DE en_AU en_CA en_GB en_US es_ES es_MX fi_FI fr_CA fr_FR hu_HU it_IT ja_JP ko_KR nb_NO
  nl_NL pl_PL pt_BR pt_PT ru_RU sv_SE tr_TR uk_UA zh_CN`.split(/\s+/);

/**
 * Gives the current database glibc's names, such as "en_US.utf8". It needs the superuser. In pg_catalog they are found with any search
 * path, and a dump names them as other hosts do.
 */
export const ADD_LOCALE_NAMES = `BEGIN; ${COMMON_LOCALES.flatMap((name) => [name, `${name}.utf8`, `${name}.UTF-8`])
  .map(
    (name) =>
      `CREATE COLLATION IF NOT EXISTS pg_catalog."${name}" (provider = icu, locale = '${collationLike(name)?.locale ?? ''}');`,
  )
  .join('')} COMMIT;`;
