import { invalidInput } from '../../../core/model/errors';
import type { ServerName } from '../../../core/model/machines/serverNames';
import { matchesList } from './patterns';
import type { ConfigLine } from './readConfig';
import { expandTokens } from './sshUser';

/** The keywords that decide where a login goes and whom it trusts. All others are ignored. */
const KEYWORDS = [
  'hostname',
  'user',
  'port',
  'identityfile',
  'identitiesonly',
  'identityagent',
  'proxyjump',
  'proxycommand',
  'hostkeyalias',
  'userknownhostsfile',
  'globalknownhostsfile',
  'revokedhostkeys',
  'canonicalizehostname',
  'canonicaldomains',
  'tag',
] as const;
type Keyword = (typeof KEYWORDS)[number];
const LISTS: readonly Keyword[] = ['proxycommand', 'userknownhostsfile', 'globalknownhostsfile', 'canonicaldomains'];

export const isUsedKeyword = (word: string): word is Keyword => KEYWORDS.some((keyword) => keyword === word);

/** Whether a block applies. For a `Match` that can't be evaluated, this is its file and line. */
type Applies = boolean | string;

/** The lines of the configuration that apply to one server. The first value of a keyword wins. */
export class HostSettings {
  /** Unlike other keywords, all of these count. */
  readonly identityFiles: ConfigLine[] = [];
  readonly #first = new Map<Keyword, ConfigLine>();
  #wantsFinalPass = false;
  /** Set for the second pass, which `Match final` asks for. */
  #finalHost: string | undefined;

  /** @throws ClusterError invalidInput */
  constructor(
    config: readonly ConfigLine[],
    private readonly name: ServerName,
    private readonly localUser: string,
  ) {
    this.#apply(config, true);
    if (this.#wantsFinalPass || this.isOn('canonicalizehostname')) {
      this.#finalHost = this.host;
      this.#apply(config, true);
    }
  }

  /** `proxyjump` may give a ProxyCommand: the first of the two wins. */
  line(keyword: Keyword): ConfigLine | undefined {
    return this.#first.get(keyword);
  }

  word(keyword: Keyword): string | undefined {
    return this.line(keyword)?.words[0];
  }

  isOn(keyword: Keyword): boolean {
    const line = this.line(keyword);
    const value = line?.words[0] ?? '';
    if (line === undefined || /^(?:no|false)$/i.test(value)) return false;
    if (/^(?:yes|true|always)$/i.test(value)) return true;
    throw invalidInput(`${line.where}: the value must be yes or no.`);
  }

  get host(): string {
    const line = this.line('hostname');
    const { host } = this.name;
    const named = line === undefined ? host : expandTokens(line.words[0] ?? '', { h: host }, line.where);
    return this.#finalHost ?? named.toLowerCase();
  }

  get user(): string {
    return this.name.user ?? this.word('user') ?? this.localUser;
  }

  #apply(lines: readonly ConfigLine[], outer: Applies): void {
    let applies = outer;
    for (const line of lines) {
      const { keyword, words, included } = line;
      if (keyword === 'host') applies = both(outer, matchesList(this.#finalHost ?? this.name.host, words));
      else if (keyword === 'match') applies = both(outer, this.#matches(line));
      else if (included !== undefined) for (const file of included) this.#apply(file, applies);
      else if (applies !== false && isUsedKeyword(keyword)) this.#set(keyword, line, applies);
    }
  }

  #set(keyword: Keyword, line: ConfigLine, applies: true | string): void {
    const slot = keyword === 'proxycommand' ? 'proxyjump' : keyword;
    const isGiven = (keyword === 'user' || keyword === 'port') && this.name[keyword] !== undefined;
    if (this.#first.has(slot) || isGiven || (keyword === 'hostname' && this.#finalHost !== undefined)) return;
    if ((line.words[0] ?? '') === '') throw invalidInput(`${line.where}: the value is missing.`);
    if (line.words.length > 1 && !LISTS.includes(keyword)) {
      throw invalidInput(`${line.where} has more than one value. Put a value with spaces in quotes.`);
    }
    // A key is added even if its `Match` can't be evaluated, because trying an extra key does no harm.
    if (keyword === 'identityfile') this.identityFiles.push(line);
    else if (applies === true) this.#first.set(slot, line);
    else {
      throw invalidInput(
        `${applies}: this Match is not supported, because it depends on a command or the network. ` +
          `Put the values for ${this.name.host} in a Host block above it.`,
      );
    }
  }

  #matches({ words, where }: ConfigLine): Applies {
    const rest = words.flatMap((word) => /^(!?[a-z]+)=(.*)$/i.exec(word)?.slice(1) ?? [word]);
    let result: Applies = true;
    for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
      const criterion = word.replace(/^!/, '').toLowerCase();
      const holds = this.#holds(criterion, () => rest.shift()?.split(',') ?? []);
      result = both(result, holds === undefined ? where : holds !== word.startsWith('!'));
    }
    return result;
  }

  #holds(criterion: string, readPatterns: () => string[]): boolean | undefined {
    this.#wantsFinalPass ||= criterion === 'final';
    if (criterion === 'all') return true;
    if (criterion === 'final' || criterion === 'canonical') return this.#finalHost !== undefined;
    const patterns = readPatterns();
    const lowered = patterns.map((pattern) => pattern.toLowerCase());
    if (criterion === 'host') return matchesList(this.host, lowered);
    if (criterion === 'originalhost') return matchesList(this.name.host.toLowerCase(), lowered);
    if (criterion === 'user') return matchesList(this.user, patterns);
    if (criterion === 'localuser') return matchesList(this.localUser, patterns);
    return criterion === 'tagged' ? matchesList(this.word('tag') ?? '', patterns) : undefined;
  }
}

const both = (one: Applies, other: Applies): Applies => (one === true || other === false ? other : one);
