/** Decides where each configuration value of an app comes from. */
import { checkConfigKey } from '../../model/nameRules';
import { internalHost, LOCAL_DOMAIN } from '../../model/names';
import { addressMark, hostMark, type Secret } from './plan';
import * as rules from './valueRules';
import type { Variable } from './variables';

/** What a host in a value stands for. `gone`: a service that is left out. */
export type Destination = 'postgres' | 'redis' | 'gone' | { readonly app: string };

export interface Surroundings {
  readonly app: string;
  readonly hasDatabase: boolean;
  readonly hasRedis: boolean;
  /** The variables that the cluster sets itself. */
  readonly provided: readonly string[];
  readonly hosts: ReadonlyMap<string, Destination>;
  /** The apps by the port that they have on the developer's computer. */
  readonly localPorts: ReadonlyMap<string, string>;
  /** The names under which the other apps reach this one. */
  readonly internalHosts: readonly string[];
  /** The words in the name of the app's image, in capitals. */
  readonly ownWords: readonly string[];
  /** The user has agreed to send the values of `.env`. */
  readonly sendsOwn: boolean;
}

export type Group = 'database' | 'redis' | 'secret' | 'address' | 'production' | 'file' | 'example' | 'own';

export interface Decision {
  readonly name: string;
  readonly source: string;
  readonly isForBuild: boolean;
  /** Absent: the name gets no value, unless `own` is sent. */
  readonly set?: { readonly group: Group; readonly value: string | Secret } | undefined;
  /** What `.env` has for it. */
  readonly own?: { readonly value: string; readonly source: string } | undefined;
  readonly leftOut?: 'unreachable' | 'tool' | 'name' | 'empty' | undefined;
  readonly isMissing?: boolean;
  /** An example lists it without a value, and does not say whether it is required. */
  readonly isGap?: boolean;
  /** Its example is only offered. */
  readonly isOption?: boolean;
}

/** An example with more gaps than this lists options, not requirements. */
const FEW_GAPS = 5;
const NAME_LENGTH = 200;

function merge(variables: readonly Variable[]): Variable[] {
  const merged = new Map<string, Variable>();
  const isForTools = ({ name, ...rest }: Variable): boolean =>
    rules.forProduction(name, rules.sampleOf({ name, ...rest })) === '';
  // A value for development gives way to any other.
  for (const next of variables.toSorted((a, b) => Number(isForTools(a)) - Number(isForTools(b)))) {
    const first = merged.get(next.name);
    const said = Object.entries(first ?? {}).filter(([, value]) => value !== undefined);
    // As in Compose, a value in its file hides the one in .env. A default in the code only counts if no file has a value.
    const hidden = first !== undefined && {
      ...(first.value !== undefined && first.value !== '' && { own: first.own }),
      ...(rules.sampleOf(first) !== '' && { shape: first.shape }),
      ...(next.isRequired === true && { isRequired: true }),
    };
    merged.set(next.name, { ...next, ...Object.fromEntries(said), ...hidden });
  }
  return [...merged.values()];
}

/** Keeps the form of the example: a JSON list, or words with spaces or commas between them. */
const listLike = (sample: string, items: readonly string[]): string =>
  sample.startsWith('["') ? `["${items.join('","')}"]` : items.join(/^[^,]+ [^,]+$/.test(sample) ? ' ' : ',');

/** The value that follows from the cluster, whatever the files say. */
function derive(variable: Variable, around: Surroundings): Decision['set'] {
  const { name, secret } = variable;
  const [sample, host] = [rules.sampleOf(variable), rules.hostOf(variable)];
  const destination = around.hosts.get(host ?? '');
  const set = (group: Group, value: string | Secret | undefined) =>
    value === undefined ? undefined : { group, value };
  const isOpen = rules.isPlaceholder(sample) || rules.isLocal(host);
  const local = rules.isLocal(host) ? /^https?:\/\/[^/:]+:(\d+)(\/[\w/.-]*|)$/.exec(sample) : null;
  const owner =
    around.localPorts.get(local?.[1] ?? '') ?? (rules.OWN_ADDRESS.test(name) && isOpen ? around.app : undefined);
  const address = owner && addressMark(owner) + (local?.[2] ?? '');
  const hosts = [hostMark(around.app), `${around.app}.${LOCAL_DOMAIN}`, ...around.internalHosts];
  return (
    set('production', rules.forProduction(name, sample)) ??
    set('database', around.hasDatabase ? rules.followDatabase(name, sample, destination === 'postgres') : undefined) ??
    set('redis', around.hasRedis ? rules.followRedis(name, sample, destination === 'redis') : undefined) ??
    set('secret', secret ?? rules.secretFor(name, sample, around.ownWords)) ??
    set(
      'address',
      name.endsWith('ALLOWED_HOSTS') && sample !== '*'
        ? listLike(variable.isSpaced === true ? 'a b' : sample, hosts)
        : undefined,
    ) ??
    set('address', rules.OWN_HOST.test(name) && isOpen ? hostMark(around.app) : undefined) ??
    set('address', address && listLike(sample, [address]))
  );
}

/** Points the value to the app that its service has become. Undefined: it points to something that the cluster lacks. */
function follow(name: string, value: string, { hosts }: Surroundings): string | undefined {
  const found = rules.findHost(name, value);
  const host = found?.[1]?.toLowerCase();
  const destination = hosts.get(host ?? '');
  if (found === undefined || destination === undefined) return rules.isLocal(host) ? undefined : value;
  if (typeof destination === 'string') return undefined;
  const end = found.index + found[0].length;
  return value.slice(0, end - (host?.length ?? 0)) + internalHost(destination.app) + value.slice(end);
}

function decide(variable: Variable, around: Surroundings): Decision {
  const { name, source, isRequired, isForBuild = false } = variable;
  const about = { name, source, isForBuild };
  if (checkConfigKey(name, NAME_LENGTH) !== undefined) return { ...about, leftOut: 'name' };
  if (name.endsWith('DEBUG') && variable.isOffByDefault === true) return about;
  const derived = derive(variable, around);
  // The port of the developer's computer would take the place of the image's own.
  if (derived?.value === '' || (name === 'PORT' && variable.value === undefined && rules.sampleOf(variable) !== ''))
    return { ...about, leftOut: 'tool' };
  // A driver in the scheme, as in postgresql+asyncpg, is the only reason to compose one of the cluster's own URLs.
  if (
    around.provided.includes(name) &&
    !(derived?.group === 'database' && typeof derived.value === 'string' && derived.value.includes('+'))
  )
    return about;
  if (derived !== undefined) return { ...about, set: derived };
  const isStandIn = (text = ''): boolean => rules.isSensitive(name) && /^change[\W_]?(?:me|this)/i.test(text);
  const usable = (text: string | undefined): string | undefined =>
    text === undefined || text === '' || isStandIn(text) ? undefined : follow(name, text, around);
  const [value, ownValue, example] = [variable.value, variable.own?.value, variable.example].map(usable);
  const own = variable.own !== undefined && ownValue !== undefined ? { ...variable.own, value: ownValue } : undefined;
  if (own !== undefined && around.sendsOwn) return { ...about, own };
  if (value !== undefined) return { ...about, own, set: { group: 'file', value } };
  // The password of an example is public.
  if (example !== undefined && !rules.isPlaceholder(example) && !rules.isSensitive(name))
    return { ...about, own, set: { group: 'example', value: example }, isMissing: isRequired === true };
  const given = [variable.value, variable.own?.value, variable.example].some(
    (text) => text && !isStandIn(text) && !usable(text),
  );
  if (isStandIn(variable.value) && !isStandIn(variable.example)) return { ...about, own, isMissing: true };
  const isGap = !given && variable.example !== undefined && variable.value === undefined;
  const leftOut = own === undefined ? (given ? 'unreachable' : isGap ? 'empty' : undefined) : undefined;
  const isMissing = isRequired === true && (given || variable.value !== '');
  return { ...about, own, leftOut, isMissing, isGap: isGap && isRequired === undefined };
}

/**
 * The values beside a host, such as DBUSER beside DBHOST, follow it. A file may leave them out because they have defaults, but the
 * cluster's user, password and port are not the usual ones.
 */
function withLogins(decisions: readonly Decision[]): Decision[] {
  const all = new Map(decisions.map((each) => [each.name, each]));
  for (const { name, source, set } of decisions) {
    const prefix = name.replace(/(?:HOST|HOSTNAME|SERVER)$/, '');
    if (typeof set?.value !== 'string' || !/^\$\{\{\w+\.host\}\}$/.test(set.value) || prefix === name) continue;
    const { group } = set;
    const valueOf = (field: string): string => `\${{${group}.${field}}}`;
    const usual =
      group === 'redis' ? ['PORT', 'PASSWORD'] : ['USER', prefix.endsWith('DB') ? 'PASS' : 'PASSWORD', 'NAME'];
    const beside = ['USER', 'USERNAME', 'PASS', 'PASSWD', 'PASSWORD', 'NAME'].filter(
      (ending) => group !== 'redis' && all.has(prefix + ending),
    );
    const hasPassword = decisions.some((each) => each.set?.value === valueOf('password'));
    const added = prefix === '' || (hasPassword && group !== 'redis') || beside.length > 0 ? [] : usual;
    for (const ending of [...beside, ...added])
      all.set(prefix + ending, {
        name: prefix + ending,
        source,
        isForBuild: false,
        set: { group, value: valueOf(rules.fieldOf(ending) ?? '') },
      });
  }
  return [...all.values()];
}

/** The first variable that says something about a name counts. With an example, `isMissing` says that the app needs that example. */
export function decideValues(given: readonly Variable[], around: Surroundings): Decision[] {
  const decisions = withLogins(merge(given).map((variable) => decide(variable, around)));
  const hasFewGaps = decisions.filter(({ leftOut, isGap }) => isGap === true || leftOut === 'empty').length <= FEW_GAPS;
  const familyOf = ({ name }: Decision): string => name.replace(/_.*/s, '');
  const incomplete = new Set(
    decisions.filter(({ leftOut }) => leftOut === 'empty' || leftOut === 'unreachable').map(familyOf),
  );
  return decisions.map(({ isGap, ...each }) => {
    if (isGap === true && hasFewGaps) return { ...each, isMissing: true };
    // S3_ENABLED=true would turn on a feature whose S3_BUCKET has no value.
    const isOption =
      each.set?.group === 'example' &&
      each.isMissing !== true &&
      incomplete.has(familyOf(each)) &&
      (!hasFewGaps || each.name.includes('ENABLE'));
    return isOption ? { ...each, isOption } : each;
  });
}
