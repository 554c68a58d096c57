import type { ClusterSpec, PlatformName } from '../../core/model/cluster/cluster';
import { type ProviderName, providerTitle } from '../../core/model/machines/providers';
import type { EngineSettings } from '../../core/ports/engine';
import type { Choice } from '../wizard';

/** Where a cluster runs, and on which platform. */
export type Hosting = Pick<ClusterSpec, 'provider' | 'platform'>;

interface Offer {
  readonly provider: ProviderName;
  readonly icon: string;
  readonly cost: string;
  /** Says where the user's code runs. About 85 characters are visible. */
  readonly detail: string;
  /** The first is preselected. */
  readonly platforms: readonly [PlatformName, ...PlatformName[]];
}

const TODAY: Offer = {
  provider: 'practice-today',
  icon: 'beaker',
  cost: 'free, offline',
  detail: "Your code does not run. Simulates Deis V1 on Debian 13, at today's sizes and prices.",
  platforms: ['deis'],
};

const OFFERS: readonly Offer[] = [
  {
    provider: 'practice',
    icon: 'beaker',
    cost: 'free, offline',
    detail: 'Your code does not run. Simulates Deis V1 on CoreOS in 2016, as in the guide.',
    platforms: ['deis'],
  },
  TODAY,
  {
    provider: 'local',
    icon: 'vm',
    cost: 'free, needs Docker',
    detail: 'Your code runs on this computer, on Docker Swarm nodes in containers.',
    platforms: ['swarm'],
  },
  {
    provider: 'digitalocean',
    icon: 'cloud',
    cost: 'billed, from about $4 a month per node',
    detail: 'Your code runs on droplets in your account. You confirm the exact price first.',
    platforms: ['deis', 'swarm'],
  },
  {
    provider: 'servers',
    icon: 'server',
    cost: 'no extra cost, at any vendor',
    detail: 'Your code runs on 3 to 9 of your own Debian 13 servers. You see every change first.',
    platforms: ['swarm'],
  },
];

/** With today's catalogue in the settings, there is only one practice cloud. `dockerProblem`: what this computer lacked. */
export function providerItems(
  practiceCatalogue: EngineSettings['practiceCatalogue'],
  dockerProblem?: string,
): Choice<ProviderName>[] {
  return OFFERS.filter((offer) => practiceCatalogue !== 'today' || offer !== TODAY).map((offer) => {
    const { provider, icon, cost, detail } =
      practiceCatalogue === 'today' && offer.provider === 'practice' ? TODAY : offer;
    const lacksDocker = provider === 'local' && dockerProblem !== undefined;
    return {
      label: `$(${icon}) ${providerTitle({ provider })}`,
      description: lacksDocker ? 'not available' : cost,
      detail: lacksDocker ? `$(warning) ${dockerProblem}` : detail,
      value: offer.provider,
    };
  });
}

export const platformsOf = (provider: ProviderName): Offer['platforms'] =>
  OFFERS.find((offer) => offer.provider === provider)?.platforms ?? ['deis'];

/** Deis V1 is stored without a platform, as by earlier versions. */
export const toPlace = (provider: ProviderName, platform: PlatformName): Hosting =>
  platform === 'deis' ? { provider } : { provider, platform };

export const PLATFORM_ITEMS: Readonly<Record<PlatformName, Choice<PlatformName>>> = {
  deis: {
    label: 'Deis V1',
    description: 'for learning only',
    detail: "The 2016 guide's etcd, fleet and Ceph. It gets no security fixes.",
    value: 'deis',
  },
  swarm: {
    label: 'Docker Swarm',
    description: 'for your own apps and for production',
    detail: 'Has databases, HTTPS, backups and alerts, and gets security fixes from Debian.',
    value: 'swarm',
  },
};
