import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import type { EngineOptions } from '../core/ports/engine';
import { ClusterError, invalidInput } from '../core/model/errors';
import type { Cloud, VendorClient, VendorEndpoint } from '../core/ports/cloud';
import type { Disposable } from '../core/ports/host';
import type { Provider, SpeedApi } from '../core/ports/provider';
import { tokenSecret } from '../core/model/cluster/secretKeys';
import { type ProviderName, providerTitle, vendorWord } from '../core/model/machines/providers';
import { assemble, KEEPALIVE_MS } from '../adapters/assembleProvider';
import { digitalOceanClient } from './digitalocean/cloudApi';
import { resolveOnSystem } from '../adapters/dns/systemResolver';
import { createClock } from '../adapters/net/clock';
import { createDialer } from '../adapters/net/dialer';
import { createDiscoveryApi } from '../adapters/net/discovery';
import { isLoopback } from '../adapters/net/serviceUrl';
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
  /** A vendor's API with a token that is not stored, and the address of that API. */
  withToken(name: ProviderName, token: string): { cloud: Cloud; apiUrl: string };
}

interface Found {
  readonly source: FoundPractice;
  readonly provider: Provider;
}

interface Opener extends Disposable {
  readonly speed?: SpeedApi;
  withToken?(token: string): ReturnType<Providers['withToken']>;
  open(): Promise<Provider>;
}

/** `nodeImage`: the build context of the nodes on this computer. */
export function createProviders(options: EngineOptions, nodeImage: Readonly<Record<string, string>> = {}): Providers {
  const usedFolder = path.join(options.storagePath, 'local');
  const create: Record<ProviderName, (name: ProviderName) => Opener> = {
    digitalocean: (name) => vendor(options, name, digitalOceanClient),
    practice: (name) => practice(options, name),
    'practice-today': (name) => practice(options, name),
    local: () => local(options, nodeImage, usedFolder),
    servers: () => ownServers(options),
  };
  const openers = new Map<ProviderName, Opener>();
  const openerOf = (name: ProviderName): Opener => {
    const known = openers.get(name) ?? create[name](name);
    openers.set(name, known);
    return known;
  };
  return {
    open: async (name) => await openerOf(name).open(),
    mayHaveClusters: (name) => (name === 'local' ? existsSync(usedFolder) : name !== 'servers'),
    speedOf: (name) => openerOf(name).speed,
    withToken(name, token) {
      const access = openerOf(name).withToken?.(token);
      if (access === undefined)
        throw invalidInput(`The provider "${providerTitle({ provider: name })}" does not use tokens.`);
      return access;
    },
    dispose: () => openers.forEach((opener) => opener.dispose()),
  };
}

/** A vendor that takes a token. If its API address is on this computer, a practice cloud that was started by hand may answer there. */
function vendor(options: EngineOptions, name: ProviderName, client: VendorClient): Opener {
  const endpointFor = (token: string | undefined): VendorEndpoint => ({
    token: usableToken(name, token),
    origin: client.origin(options.settings()),
  });
  const endpoint = async (): Promise<VendorEndpoint> => endpointFor(await options.secrets.get(tokenSecret(name)));
  const clock = createClock();
  const parts = {
    cloud: client.createCloud({ clock, endpoint }),
    dialer: createDialer(clock),
    resolve: resolveOnSystem,
  };
  const direct = assemble({ clock, ...parts, ...internet(options) }, () => KEEPALIVE_MS);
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
    withToken(token) {
      const given = endpointFor(token);
      return { cloud: client.createCloud({ clock, endpoint: () => Promise.resolve(given) }), apiUrl: given.origin };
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
function practice(options: EngineOptions, name: ProviderName): Opener {
  const { source, provider } = createPracticeProvider(
    options.log,
    (onOpen) =>
      new PracticeCloud({
        main: options.practiceMain,
        replacesOthers: options.isDevelopment ?? false,
        stateFolder: path.join(options.storagePath, name),
        token: tokenSecret(name),
        secrets: options.secrets,
        log: options.log,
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

/** @throws ClusterError tokenMissing, tokenRejected */
function usableToken(provider: ProviderName, token: string | undefined): string {
  if (token === undefined || token === '') {
    throw new ClusterError(`No ${vendorWord({ provider })} token is set.`, {
      code: 'tokenMissing',
      remedy: 'setToken',
    });
  }
  // Pasted text often has a line break. As a header it would cause an error message that contains the token.
  if (!/^[\x21-\x7e]+$/.test(token)) {
    throw new ClusterError(`The ${vendorWord({ provider })} token contains invalid characters. Set it again.`, {
      code: 'tokenRejected',
      remedy: 'setToken',
    });
  }
  return token;
}
