import * as v from 'valibot';
import { isLoopback } from '../../adapters/net/serviceUrl';
import type { NodeNetwork } from '../../core/model/machines/nodeNetwork';
import { gatewayOf, OWN_RANGE } from './addresses';
import { asJson, ignoring, parseLine, type Docker } from './docker';
import { label, nameOf } from './labels';
import { readMtu } from './network';

const MAX_URL = 2_048;
/** Docker Desktop reports its own relays. It leads the traffic of containers through them anyway. */
const DESKTOP_RELAYS = ['http.docker.internal', 'hubproxy.docker.internal'];
/** What `docker info` shows in place of a user name or password. */
const HIDDEN = 'xxxxx';
/** The nodes talk to each other directly, and a proxy must not lead a build around the node's firewall. */
const DIRECT = ['localhost', '127.0.0.1', '::1', OWN_RANGE, '169.254.0.0/16'];

const Info = v.object({
  HTTP_PROXY: v.string(),
  HTTPS_PROXY: v.string(),
  NO_PROXY: v.string(),
  registries: v.nullable(
    v.object({
      Mirrors: v.nullish(v.array(v.string())),
      IndexConfigs: v.nullish(v.record(v.string(), v.object({ Secure: v.boolean() }))),
    }),
  ),
});
const FIELDS = {
  HTTP_PROXY: '.HTTPProxy',
  HTTPS_PROXY: '.HTTPSProxy',
  NO_PROXY: '.NoProxy',
  registries: '.RegistryConfig',
};

interface ClusterNetwork {
  readonly tag: string;
  readonly block: number;
  readonly image: string;
}

/** The network settings of the user's Docker, as a node must have them. `notes` say what was left out, and show no password. */
export async function readNetwork(
  docker: Docker,
  place: ClusterNetwork,
  signal?: AbortSignal,
  environment = process.env,
): Promise<Omit<NodeNetwork, 'authorities'> & { notes: string[] }> {
  const [[line], mtu, variables] = await Promise.all([
    docker(['info', asJson(FIELDS)], { signal }),
    readMtu(docker, signal),
    // The docker command gives each container the proxies that its config.json has for this engine.
    docker([...runOnce(place, 'none'), 'printenv'], { signal }),
  ]);
  const info = parseLine(Info, line);
  const ofClient = (name: string) => variables.find((text) => text.startsWith(`${name}=`))?.slice(name.length + 1);
  const notes = new Set<string>();

  const forNodes = async (kind: string, text: string): Promise<URL | undefined> => {
    const given = parseUrl(text);
    if (text === '' || DESKTOP_RELAYS.includes(given?.hostname ?? '')) return undefined;
    const url = given && withLogin(given, environment);
    const reached = url && (await reachFromNode(docker, place, url, signal));
    if (reached !== undefined) return reached;
    const reason =
      given === undefined
        ? `its address is not a URL of at most ${MAX_URL} characters. Correct it`
        : url === undefined
          ? `Docker hides the password for ${given.host}. Put the whole URL under "proxies" in ~/.docker/config.json`
          : `they can't reach ${given.host}. Let it listen on ${gatewayOf(place.block)} too`;
    notes.add(`The nodes don't use Docker's ${kind}, because ${reason}, then run Repair Cluster.`);
    return undefined;
  };

  const proxy: Record<string, string> = {};
  for (const name of ['HTTP_PROXY', 'HTTPS_PROXY'] as const) {
    const url = (await forNodes('proxy', ofClient(name) ?? '')) ?? (await forNodes('proxy', info[name]));
    if (url !== undefined) proxy[name] = proxy[name.toLowerCase()] = proxyText(url);
  }
  if (Object.keys(proxy).length > 0) {
    const hosts = [ofClient('NO_PROXY'), info.NO_PROXY, ...DIRECT].join().split(/[\s,]+/);
    proxy['NO_PROXY'] = proxy['no_proxy'] = [...new Set(hosts.filter((host) => /^[\w.:*/[\]-]+$/.test(host)))].join();
  }
  const found = await Promise.all((info.registries?.Mirrors ?? []).map((text) => forNodes('registry mirror', text)));
  const mirrors = found.filter((url) => url !== undefined);
  const insecure = mirrors.filter(
    ({ protocol, host }) => protocol === 'http:' || info.registries?.IndexConfigs?.[host]?.Secure === false,
  );
  const settings = {
    ...(mtu !== undefined && { mtu }),
    ...(mirrors.length > 0 && { 'registry-mirrors': mirrors.map(({ href }) => href) }),
    ...(insecure.length > 0 && { 'insecure-registries': insecure.map(({ host }) => host) }),
  };
  return { proxy, docker: settings, notes: [...notes] };
}

const runOnce = ({ tag, image }: ClusterNetwork, network: string): string[] => [
  'run',
  '--rm',
  '--pull=never',
  '--cap-drop=ALL',
  '--log-driver=none',
  `--network=${network}`,
  label('cluster', tag),
  image,
];

/** Docker takes a proxy without a scheme as an HTTP proxy. */
function parseUrl(text = ''): URL | undefined {
  const whole = text.includes('://') ? text : `http://${text}`;
  const url = text.length <= MAX_URL && URL.canParse(whole) ? new URL(whole) : undefined;
  return url !== undefined && /^(?:https?|socks5h?):[\w.:[\]-]+$/.test(url.protocol + url.host) ? url : undefined;
}

const portOf = ({ port, protocol }: URL): string => port || ({ 'http:': '80', 'https:': '443' }[protocol] ?? '1080');

/** The result needs no escaping between double quotes. It always has a port, because curl would assume 1080. */
function proxyText(url: URL): string {
  const login = url.username + url.password === '' ? '' : `${url.username}:${url.password}@`;
  return `${url.protocol}//${login.replaceAll('$', '%24')}${url.hostname}:${portOf(url)}`;
}

/** Takes a login that Docker hides from the user's environment, if that names the same proxy. */
const withLogin = (url: URL, environment: NodeJS.ProcessEnv): URL | undefined =>
  url.username === HIDDEN || url.password === HIDDEN
    ? ['HTTPS_PROXY', 'https_proxy', 'HTTP_PROXY', 'http_proxy']
        .map((name) => parseUrl(environment[name]))
        .find((known) => known?.host === url.host && known.username !== '')
    : url;

/** A node has a loopback of its own, so it needs another address for a service on that of the computer. */
async function reachFromNode(
  docker: Docker,
  place: ClusterNetwork,
  url: URL,
  signal?: AbortSignal,
): Promise<URL | undefined> {
  if (!isLoopback(url.hostname)) return url;
  const script = 'for host; do timeout 3 bash -c ": < /dev/tcp/$host/$0" && exec echo "$host"; done';
  const probe = ['sh', '-c', script, portOf(url), gatewayOf(place.block), 'host.docker.internal'];
  const [hostname] = await docker([...runOnce(place, nameOf(place.tag)), ...probe], { signal }).catch(ignoring(/./));
  return hostname === undefined ? undefined : Object.assign(new URL(url), { hostname });
}
