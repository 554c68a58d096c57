import * as v from 'valibot';
import { GUIDE_NODES, MAX_NODES, MIN_NODES } from '../../core/defaults/nodes';
import { PLATFORM_NAMES, type ClusterSpec } from '../../core/model/cluster/cluster';
import { parseDomain } from '../../core/model/apps/domain';
import { invalidInput } from '../../core/model/errors';
import { freePrefix } from '../../core/model/cluster/names';
import type { Preferences } from '../../core/model/cluster/requests';
import { PROVIDER_NAMES, descriptorOf, isOnComputer, isOnServers } from '../../core/model/machines/providers';
import type { Operator } from '../../core/operator';
import { MAX_SWAP_MB } from '../../core/preflight/specRules';
import type { Arguments } from '../arguments';
import { LOGIN_ARGUMENTS, logInForApiCaller, readServers, type GivenServers } from '../servers/readServers';
import { defaultSpec, hasSettings, preferencesFromSettings, takenNames, toImageRef } from './defaults';
import { canHaveHttps, withHttps } from './newHttps';
import { platformsOf, type Hosting } from './places';

const ONLY_SERVERS = ['servers', ...LOGIN_ARGUMENTS];
const ARGUMENTS = [
  'provider',
  'platform',
  'prefix',
  'region',
  'size',
  'image',
  'instances',
  'domain',
  'dns',
  'reservedIp',
  'bootstrap',
  'routerMeshSize',
  'swapSizeMb',
  'release',
  'installPlatform',
  'openPorts',
  'acceptTerms',
  ...ONLY_SERVERS,
  'confirmed',
];

const ONLY_DEIS = ['bootstrap', 'routerMeshSize', 'release', 'installPlatform'];
const ONLY_IN_ACCOUNT = ['region', 'size', 'image', 'domain', 'dns', 'reservedIp', 'swapSizeMb', 'openPorts'];

/** Reads the argument object of `deis.cluster.create`. Missing arguments get the preselected answers of the questions. */
export async function readSpec(args: Arguments, operator: Operator): Promise<ClusterSpec> {
  args.allow(...ARGUMENTS).confirmed('Creating a cluster');
  const place = readPlace(args);
  const dns = readDns(args);
  const preferences: Preferences = { ...preferencesFromSettings(place), ...readPreferences(args) };
  const given = isOnServers(place) ? readServerList(args) : undefined;
  const count = given?.servers.length;
  const instances = args.integer('instances', { min: MIN_NODES, max: MAX_NODES, fallback: count ?? GUIDE_NODES });
  if (count !== undefined && instances !== count) {
    throw invalidInput(`"instances" is ${instances}, but there are ${count} servers. Leave it out.`);
  }
  const fallback = defaultSpec(instances, place);
  const plain: ClusterSpec = {
    ...place,
    prefix: args.string('prefix', fallback.prefix),
    instances,
    ...(args.has('domain') ? { domain: args.string('domain') } : {}),
    ...(args.boolean('reservedIp', false) && { reservedIp: true }),
    routerMeshSize: args.integer('routerMeshSize', { min: 1, max: 255, fallback: fallback.routerMeshSize }),
    swapSizeMb: args.integer('swapSizeMb', { min: 0, max: MAX_SWAP_MB, fallback: fallback.swapSizeMb }),
    release: args.string('release', fallback.release),
    installPlatform: args.boolean('installPlatform', fallback.installPlatform),
    openPorts: args.boolean('openPorts', fallback.openPorts),
    image: '',
    regionSlug: '',
    sizeSlug: '',
    bootstrap: 'static',
    ...preferences,
  };
  const acceptsTerms = args.boolean('acceptTerms', false);
  if (acceptsTerms && !canHaveHttps(plain))
    throw invalidInput(
      'Only a Docker Swarm cluster with ports open to the Internet orders certificates. Leave "acceptTerms" out.',
    );
  const draft = acceptsTerms ? withHttps(plain) : plain;
  // Report invalid arguments before calling the provider's API.
  const errors = operator.clusters.checkSpec(draft).filter((obstacle) => !obstacle.isWarning);
  if (errors.length > 0) {
    throw invalidInput(errors.map(({ message }) => message).join(' '));
  }
  const completed = await complete(operator, draft, { preferences, isNamed: args.has('prefix') });
  const spec = args.has('swapSizeMb') ? { ...completed, swapSizeMb: draft.swapSizeMb } : completed;
  if (given !== undefined) return { ...spec, servers: await logInForApiCaller(operator, given, place) };
  const parsed = parseDomain(draft.domain ?? '');
  return dns === 'managed' && 'domain' in parsed
    ? { ...spec, ...parsed, dnsZone: await operator.dns.zoneOf(place.provider, parsed.domain) }
    : spec;
}

function readServerList(args: Arguments): GivenServers {
  const schema = v.pipe(v.array(v.unknown()), v.minLength(MIN_NODES), v.maxLength(MAX_NODES));
  const expected = `a list of ${MIN_NODES} to ${MAX_NODES} servers, such as "root@203.0.113.7"`;
  const list = args.readSecret('servers', v.message(schema, expected));
  if (readDns(args) === 'managed')
    throw invalidInput('On your own servers, "dns" must be own: you create the records.');
  return readServers(args, list);
}

/** Refuses arguments that would have no effect there. */
function readPlace(args: Arguments): Hosting {
  const provider = args.oneOf('provider', [...new Set(['practice', ...PROVIDER_NAMES] as const)], 'practice');
  const platform = args.oneOf('platform', PLATFORM_NAMES, platformsOf(provider)[0]);
  const refuse = (names: readonly string[], where: string): void => {
    const given = names.filter((name) => args.has(name)).map((name) => `"${name}"`);
    if (given.length === 0) return;
    throw invalidInput(`A cluster ${where} has no ${given.join(', ')}. Leave it out.`);
  };
  if (isOnComputer({ provider })) refuse(ONLY_IN_ACCOUNT, 'on this computer');
  if (!isOnServers({ provider })) refuse(ONLY_SERVERS, `with the provider ${provider}`);
  else if (platform !== 'swarm')
    throw invalidInput('Deis V1 does not run on servers of your own. Leave "platform" out.');
  else
    refuse(
      ONLY_IN_ACCOUNT.filter((name) => name !== 'domain' && name !== 'dns'),
      'on your own servers',
    );
  if (hasSettings({ platform })) return { provider };
  refuse(ONLY_DEIS, `with the platform ${platform}`);
  return { provider, platform };
}

/** Who manages the DNS records: the extension at the vendor, or the user. */
export type DnsManager = 'managed' | 'own';

/** Undefined: not given. */
export function readDns(args: Arguments): DnsManager | undefined {
  if (!args.has('dns')) return undefined;
  args.string('domain'); // Required with `dns`.
  const kinds = new Set(PROVIDER_NAMES.flatMap((provider) => descriptorOf({ provider }).dns?.kind ?? []));
  return args.oneOf('dns', [...kinds, 'own'], 'own') === 'own' ? 'own' : 'managed';
}

function readPreferences(args: Arguments): Preferences {
  return {
    ...(args.has('region') ? { regionSlug: args.string('region') } : {}),
    ...(args.has('size') ? { sizeSlug: args.string('size') } : {}),
    ...(args.has('image') ? { image: readImage(args) } : {}),
    ...(args.has('bootstrap') ? { bootstrap: args.oneOf('bootstrap', ['discovery', 'static'], 'static') } : {}),
  };
}

/** A slug, or the id of a custom image. */
const readImage = (args: Arguments): NonNullable<Preferences['image']> =>
  args.isNumber('image')
    ? args.integer('image', { min: 1, max: Number.MAX_SAFE_INTEGER, fallback: 0 })
    : toImageRef(args.string('image'));

interface GivenValues {
  readonly preferences: Preferences;
  /** The prefix was given, so it is not replaced by a free one. The preflight checks whether it is taken. */
  readonly isNamed: boolean;
}

/** Fills in the missing values. Calls the provider's API only if there are any. */
async function complete(
  operator: Operator,
  draft: ClusterSpec,
  { preferences, isNamed }: GivenValues,
): Promise<ClusterSpec> {
  const { image, regionSlug, sizeSlug, bootstrap } = preferences;
  if (isNamed && [image, regionSlug, sizeSlug, bootstrap].every((wish) => wish !== undefined)) return draft;
  const choices = await operator.clusters.choices(draft.provider, undefined, draft.platform);
  const prefix = isNamed ? draft.prefix : freePrefix(draft.prefix, takenNames(operator.snapshots(), choices));
  return {
    ...draft,
    ...operator.clusters.suggest(draft.provider, choices, preferences, draft.platform).chosen,
    prefix,
  };
}
