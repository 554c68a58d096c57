/** Turns the fields of one Compose service into typed data. */
import path from 'node:path';
import { findUnusedKeys } from '../../../core/deploy/project/facts/unusedKeys';
import { parseCommand } from './composeCommand';
import { fieldsOf, itemsOf, pathFrom, textOf, type Fields } from './composeFiles';
import type { ComposeVariables } from './composeVariables';
import { interpolate } from '../../../core/deploy/env/interpolate';
import type { Variable } from './variables';

export interface Volume {
  /** A path, or the name of a volume. Empty for an anonymous one. */
  readonly from: string;
  readonly target: string;
}

export interface Service {
  readonly name: string;
  readonly source: string;
  /** The names under which the others reach it, in lower case. */
  readonly hosts: readonly string[];
  /** False: it belongs to a profile that is not turned on. */
  readonly isActive: boolean;
  readonly image: string;
  /** `context` is relative to the folder, and `dockerfile` to `context`. */
  readonly build: { readonly context: string; readonly dockerfile: string; readonly target: string } | undefined;
  /** For a shell. A variable from `.env` stays a variable, so neither has a secret of that file. */
  readonly command: string | undefined;
  readonly entrypoint: string | undefined;
  readonly variables: readonly Variable[];
  /** The TCP ports, the likeliest for HTTP first. `published` is empty for one that is only exposed. */
  readonly ports: readonly { readonly target: number; readonly published: string }[];
  readonly volumes: readonly Volume[];
  readonly dependsOn: readonly string[];
  /** The services that have to end before it starts. */
  readonly waitsFor: readonly string[];
  readonly healthcheck: string;
  readonly replicas: number | undefined;
  /** A label asks a proxy to send visitors to it. */
  readonly isRouted: boolean;
  /** What its labels ask a proxy for: to send it only some paths, or to check who has access. */
  readonly proxyLabels: readonly ('paths' | 'access')[];
  /** The fields that it sets. */
  readonly fields: readonly string[];
  readonly unusedKeys: readonly string[];
  /** Zero if it names none. */
  readonly stopSeconds: number;
}

/** SSH, mail, TLS and debuggers. */
const NOT_HTTP = [22, 25, 443, 2222, 5005, 8443, 9229];

/** `file` is the loader's own. */
const USED_KEYS = `image command entrypoint environment env_file ports expose volumes depends_on links profiles extends scale networks container_name hostname stop_grace_period healthcheck.test deploy.replicas build.context build.dockerfile build.target build.args build.file file`;
/** The cluster does these itself, or they matter only on a developer's computer. */
const HARMLESS_KEYS = `restart init tty stdin_open develop pull_policy deploy.restart_policy deploy.update_config build.cache_from build.cache_to build.tags healthcheck.interval healthcheck.timeout healthcheck.retries`;
const KNOWN_KEYS = `${USED_KEYS} ${HARMLESS_KEYS}`.split(' ');

const UNIT_SECONDS: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1, ms: 0.001 };

/** Reads a duration such as `1m30s`. */
function toSeconds(duration: string): number {
  const parts = [...duration.slice(0, 100).matchAll(/([\d.]+)(ms|[hms])/g)];
  return Math.ceil(parts.reduce((sum, [, amount, unit = '']) => sum + Number(amount) * (UNIT_SECONDS[unit] ?? 0), 0));
}

/** `3000`, `127.0.0.1:80:3000/tcp`, or the long form. Of a range, the first port counts. */
function parsePort(values: ComposeVariables, entry: unknown, isPublished: boolean): Service['ports'] {
  const long = ['published', 'target', 'protocol'].map((key) => values.fill(fieldsOf(entry).get(key)));
  const [numbers = '', protocol] = (
    entry instanceof Map ? `${long[0]}:${long[1]}/${long[2]}` : values.fill(entry)
  ).split('/');
  const [last = '', published = ''] = numbers.split(':').reverse();
  const target = Number.parseInt(last, 10);
  if (protocol === 'udp' || !(target > 0 && target < 2 ** 16)) return [];
  return [{ target, published: isPublished && published === '' ? String(target) : published }];
}

function parseVolume(values: ComposeVariables, entry: unknown): Volume {
  const field = (key: string): string => values.fill(fieldsOf(entry).get(key));
  const toVolume = (from: string, target: string): Volume => ({ from, target: path.posix.resolve('/', target) });
  if (entry instanceof Map) return toVolume(field('source'), field('target'));
  const [first = '', second] = values.fill(entry).split(/(?<!^[A-Z]):/);
  return second === undefined ? toVolume('', first) : toVolume(first, second);
}

function parsePorts(values: ComposeVariables, fields: Fields): Service['ports'] {
  const published = itemsOf(fields.get('ports')).flatMap((entry) => parsePort(values, entry, true));
  const exposed = itemsOf(fields.get('expose')).flatMap((entry) => parsePort(values, entry, false));
  return [...published, ...exposed].sort(
    (a, b) => Number(NOT_HTTP.includes(a.target)) - Number(NOT_HTTP.includes(b.target)),
  );
}

/** Of two with one target, the last counts. */
function parseVolumes(values: ComposeVariables, fields: Fields): Volume[] {
  const volumes = itemsOf(fields.get('volumes')).map((entry) => parseVolume(values, entry));
  return [...new Map(volumes.map((volume) => [volume.target, volume])).values()];
}

function parseBuild(values: ComposeVariables, build: Fields, source: string): Service['build'] {
  if (build.size === 0) return undefined;
  const context = textOf(build.get('context')) || path.posix.dirname(textOf(build.get('file')));
  const named = values.fill(build.get('dockerfile')) || 'Dockerfile';
  const dockerfile = pathFrom(`${context}/${path.posix.basename(source)}`, named);
  return {
    context,
    dockerfile: path.posix.relative(`/${context}`, `/${dockerfile}`),
    target: values.fill(build.get('target')),
  };
}

function parseHosts(values: ComposeVariables, name: string, fields: Fields): string[] {
  const networks = [...fieldsOf(fields.get('networks')).values()];
  const aliases = networks.flatMap((network) => itemsOf(fieldsOf(network).get('aliases')));
  const hosts = [name, ...itemsOf(fields.get('container_name')), ...itemsOf(fields.get('hostname')), ...aliases];
  return hosts.map((host) => values.fill(host).toLowerCase());
}

/** `environment`, or the `args` of a build. */
const parseVariables = (values: ComposeVariables, given: unknown, source: string): Variable[] =>
  [...fieldsOf(given)].map(([key, value]) => {
    const name = textOf(key);
    if (value !== null) return values.variable(name, textOf(value), source);
    // A name without a value is only passed on if it is set.
    return { ...values.variable(name, `\${${name}}`, source), isRequired: false };
  });

function parseDependencies(fields: Fields): Pick<Service, 'dependsOn' | 'waitsFor'> {
  const conditions = fieldsOf(fields.get('depends_on'));
  const others = [...conditions.keys(), ...itemsOf(fields.get('links'))];
  return {
    dependsOn: others.map((other) => textOf(other).replace(/:.*/s, '')),
    waitsFor: [...conditions].flatMap(([other, how]) =>
      fieldsOf(how).get('condition') === 'service_completed_successfully' ? textOf(other) : [],
    ),
  };
}

function hasActiveProfile(values: ComposeVariables, fields: Fields): boolean {
  const active = values.fill('${COMPOSE_PROFILES}').split(',');
  const profiles = itemsOf(fields.get('profiles'));
  return profiles.length === 0 || profiles.some((profile) => active.includes(values.fill(profile)));
}

function listProxyLabels(labels: Fields): Service['proxyLabels'] {
  return [...labels].flatMap(([name, value]) => {
    const label = `${textOf(name)} ${textOf(value)}`;
    if (!/^(?:traefik|caddy)/.test(label)) return [];
    if (/auth|(?:allow|white)list/.test(label)) return 'access';
    return /Path(?!Prefix\(.\/.\))|_path/.test(label) ? 'paths' : [];
  });
}

function listSetFields(values: ComposeVariables, fields: Fields): string[] {
  const isSet = ([key, value]: [unknown, unknown]): boolean =>
    key === 'network_mode' ? values.fill(value) === 'host' : value !== false && value !== null;
  return [...fields].filter(isSet).map(([key]) => textOf(key));
}

/** `ofEnvFiles` are the variables of the files in its `env_file`. @throws ClusterError invalidInput */
export function parseService(
  values: ComposeVariables,
  name: string,
  fields: Fields,
  ofEnvFiles: readonly Variable[],
): Service {
  const source = textOf(fields.get('file'));
  const mapping = (key: string): Fields => fieldsOf(fields.get(key));
  const command = parseCommand(fields.get('command'));
  const entrypoint = parseCommand(fields.get('entrypoint'));
  const inCommands = new Set([command, entrypoint].flatMap((each) => each?.variables ?? []));
  // Of two with one name, the last counts.
  const variables = [
    ...[...inCommands].map((each) => values.variable(each, `\${${each}}`, source)),
    ...parseVariables(values, mapping('build').get('args'), source).map((each) => ({ ...each, isForBuild: true })),
    ...ofEnvFiles,
    ...parseVariables(values, fields.get('environment'), source),
  ];
  const replicas = values.fill(mapping('deploy').get('replicas') ?? fields.get('scale'));
  return {
    name,
    source,
    command: command?.line,
    entrypoint: entrypoint?.line,
    hosts: parseHosts(values, name, fields),
    isActive: hasActiveProfile(values, fields),
    image: values.fill(fields.get('image')),
    build: parseBuild(values, mapping('build'), source),
    variables: [...new Map(variables.map((each) => [`${each.name} ${String(each.isForBuild)}`, each])).values()],
    ports: parsePorts(values, fields),
    volumes: parseVolumes(values, fields),
    ...parseDependencies(fields),
    healthcheck: itemsOf(mapping('healthcheck').get('test'))
      .map((word) => interpolate(textOf(word), new Map()))
      .join(' '),
    replicas: /^\d+$/.test(replicas) ? Number(replicas) : undefined,
    isRouted: [...mapping('labels').keys()].some((label) => /^traefik\.http\.routers\.|^caddy$/.test(textOf(label))),
    proxyLabels: listProxyLabels(mapping('labels')),
    fields: listSetFields(values, fields),
    unusedKeys: findUnusedKeys(new Map([...fields].filter(([, value]) => value !== false)), KNOWN_KEYS),
    stopSeconds: toSeconds(values.fill(fields.get('stop_grace_period'))),
  };
}
