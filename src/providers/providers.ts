import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import type { EngineOptions } from '../core/ports/engine';
import { ClusterError } from '../core/model/errors';
import type { ProviderName } from '../core/model/cluster';
import type { CloudApi } from '../core/ports/cloud';
import type { Disposable } from '../core/ports/host';
import type { Provider, SpeedApi } from '../core/ports/provider';
import { tokenSecret } from '../core/model/secretKeys';
import { assemble, KEEPALIVE_MS } from '../adapters/assembleProvider';
import { createCloudApi } from './digitalocean/cloudApi';
import { resolveOnSystem } from '../adapters/dns/systemResolver';
import { createClock } from '../adapters/net/clock';
import { createDialer } from '../adapters/net/dialer';
import { createDiscoveryApi } from '../adapters/net/discovery';
import { isLoopback, serviceOrigin } from '../adapters/net/serviceUrl';
import { askInternet, mirrored } from '../adapters/outside/ask';
import { createOutsideApi } from '../adapters/outside/outsideApi';
import { FoundPractice } from './practice/foundPractice';
import type { PracticeAddress } from './practice/get';
import { PracticeCloud } from './practice/practiceCloud';
import { createPracticeProvider } from './practice/provider';
import { createComputer } from './local/computer';
import { createLocal } from './local/local';
import { createServerLogins } from '../adapters/ssh/login/serverLogins';
import { createServers } from './servers/servers';

export interface Providers extends Disposable {
  /** Opens a provider with the current settings. Call it for each operation. @throws ClusterError practiceUnavailable */
  open(name: ProviderName): Promise<Provider>;
  /** The user's Docker is not searched for clusters until the user has chosen it once. Servers can't be searched. */
  mayHaveClusters(name: ProviderName): boolean;
  /** The speed of a practice cloud, which is not opened for it. */
  speedOf(name: ProviderName): SpeedApi | undefined;
  /** DigitalOcean with a token that is not stored. */
  cloudWithToken(token: string): CloudApi;
  withToken(token: string): Promise<{ cloud: CloudApi; apiUrl: string }>;
}

interface Found {
  readonly source: FoundPractice;
  readonly provider: Provider;
}

interface Opener extends Disposable {
  readonly speed?: SpeedApi;
  open(): Promise<Provider>;
}

/** `nodeImage`: the build context of the nodes on this computer. */
export function createProviders(options: EngineOptions, nodeImage: Readonly<Record<string, string>> = {}): Providers {
  const usedFolder = path.join(options.storagePath, 'local');
  const create = (name: ProviderName): Opener => {
    if (name === 'local') return local(options, nodeImage, usedFolder);
    if (name === 'servers') return ownServers(options);
    return name === 'digitalocean' ? digitalOcean(options) : practice(options, name);
  };
  const openers = new Map<ProviderName, Opener>();
  const openerOf = (name: ProviderName): Opener => {
    const known = openers.get(name) ?? create(name);
    openers.set(name, known);
    return known;
  };
  const clock = createClock();
  return {
    open: async (name) => await openerOf(name).open(),
    mayHaveClusters: (name) => (name === 'local' ? existsSync(usedFolder) : name !== 'servers'),
    speedOf: (name) => openerOf(name).speed,
    async withToken(token) {
      return { cloud: this.cloudWithToken(token), apiUrl: (await digitalOceanEndpoint(options, token)).origin };
    },
    cloudWithToken: (token) =>
      createCloudApi({ clock, endpoint: async () => await digitalOceanEndpoint(options, token) }),
    dispose: () => openers.forEach((opener) => opener.dispose()),
  };
}

/** DigitalOcean, or a practice cloud that was started by hand and set as `deis.digitalOcean.apiUrl`. */
function digitalOcean(options: EngineOptions): Opener {
  const endpoint = async (): Promise<Endpoint> =>
    await digitalOceanEndpoint(options, await options.secrets.get(tokenSecret('digitalocean')));
  const direct = directProvider(options, endpoint);
  const found = new Map<string, Found>();
  const at = (origin: string): Found => {
    const address = async (): Promise<PracticeAddress> => ({ api: origin, token: (await endpoint()).token });
    const known =
      found.get(origin) ?? createPracticeProvider(options.log, (onOpen) => new FoundPractice(address, onOpen));
    found.set(origin, known);
    return known;
  };
  return {
    async open() {
      // The first call reports a wrong address or token.
      const origin = await endpoint().then(
        (known) => known.origin,
        () => undefined,
      );
      if (origin === undefined || !isLoopback(new URL(origin).hostname)) return direct;
      const { source, provider } = at(origin);
      return (await source.isPractice()) ? provider : direct;
    },
    dispose() {
      direct.nodes.dispose();
      for (const { source, provider } of found.values()) {
        provider.nodes.dispose();
        source.dispose();
      }
    },
  };
}

function directProvider(options: EngineOptions, endpoint: () => Promise<Endpoint>): Provider {
  const clock = createClock();
  // The endpoint is read for each request, so that a new token or address is used at once.
  const parts = { cloud: createCloudApi({ clock, endpoint }), dialer: createDialer(clock), resolve: resolveOnSystem };
  return assemble({ clock, ...parts, ...internet(options) }, () => KEEPALIVE_MS);
}

/** Containers on the user's Docker. */
function local(options: EngineOptions, nodeImage: Readonly<Record<string, string>>, usedFolder: string): Opener {
  const clock = createClock();
  const parts = createLocal(clock, nodeImage);
  const { cloud, dialer, faults, resolve } = parts;
  const provider = {
    ...assemble({ clock, cloud, dialer, faults, resolve, ...internet(options) }, () => KEEPALIVE_MS),
    computer: createComputer(parts, () => options.settings().caFile ?? ''),
  };
  let marking: Promise<unknown> | undefined;
  return {
    async open() {
      await (marking ??= mkdir(usedFolder, { recursive: true }).catch(() => undefined));
      return provider;
    },
    dispose: () => provider.nodes.dispose(),
  };
}

/** Servers that the user has, at any vendor. */
function ownServers(options: EngineOptions): Opener {
  const clock = createClock();
  const logins = createServerLogins({ clock, secrets: options.secrets });
  const { servers, ...parts } = createServers(clock, logins, options.storagePath);
  const provider = { ...assemble({ clock, logins, ...parts, ...internet(options) }, () => KEEPALIVE_MS), servers };
  return { open: () => Promise.resolve(provider), dispose: () => provider.nodes.dispose() };
}

function internet(options: EngineOptions): Pick<Provider, 'discovery' | 'outside'> {
  const mirror = (): string => options.settings().mirrorUrl;
  return {
    discovery: createDiscoveryApi({ serviceUrl: () => Promise.resolve(options.settings().discoveryUrl) }),
    outside: createOutsideApi({ ask: askInternet(mirror), urlForNodes: (url) => mirrored(mirror(), url) }),
  };
}

/** The extension's own practice cloud, in a process that is started when needed. */
function practice(options: EngineOptions, name: Exclude<ProviderName, 'digitalocean' | 'local' | 'servers'>): Opener {
  const { source, provider } = createPracticeProvider(
    options.log,
    (onOpen) =>
      new PracticeCloud({
        main: options.practiceMain,
        replacesOthers: options.isDevelopment ?? false,
        stateFolder: path.join(options.storagePath, name),
        token: tokenSecret(name),
        secrets: options.secrets,
        settings: () => ({
          speed: options.settings().practiceSpeed,
          catalogue: name === 'practice-today' ? 'today' : options.settings().practiceCatalogue,
        }),
        onOpen,
      }),
  );
  return {
    speed: provider.speed,
    async open() {
      await source.open();
      return provider;
    },
    dispose() {
      provider.nodes.dispose();
      source.dispose();
    },
  };
}

interface Endpoint {
  readonly origin: string;
  readonly token: string;
}

/** @throws ClusterError tokenMissing, tokenRejected, invalidInput */
function digitalOceanEndpoint(options: EngineOptions, token: string | undefined): Promise<Endpoint> {
  if (token === undefined || token === '') {
    throw new ClusterError('No DigitalOcean token is set.', { code: 'tokenMissing', remedy: 'setToken' });
  }
  // Pasted text often has a line break. As a header it would cause an error message that contains the token.
  if (!/^[\x21-\x7e]+$/.test(token)) {
    throw new ClusterError('The DigitalOcean token contains invalid characters. Set it again.', {
      code: 'tokenRejected',
      remedy: 'setToken',
    });
  }
  const origin = serviceOrigin(options.settings().apiUrl, "The address of DigitalOcean's API");
  return Promise.resolve({ origin, token });
}
