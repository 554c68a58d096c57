import { createClock } from '../../../../src/adapters/net/clock';
import type { Account, Image, Region, Size } from '../../../../src/core/model/machines/cloud';
import type { ClusterSpec } from '../../../../src/core/model/cluster/cluster';
import type { OperationContext } from '../../../../src/core/model/cluster/requests';
import type { CloudApi } from '../../../../src/core/ports/cloud';
import type { OutsideApi, Provider } from '../../../../src/core/ports/provider';
import { SPEC as GUIDE_SPEC } from '../../../samples';

/** The guide's cluster, with a size that this account offers. */
export const SPEC: ClusterSpec = { ...GUIDE_SPEC, sizeSlug: 's-1vcpu-1gb' };

export const ACCOUNT: Account = {
  uuid: 'a',
  email: 'me@example.com',
  status: 'active',
  statusMessage: '',
  isEmailVerified: true,
  machineLimit: 10,
};
const size = (slug: string, diskGb: number, priceMonthly: number, change: Partial<Size> = {}): Size => ({
  slug,
  memoryMb: 1024,
  vcpus: 1,
  diskGb,
  priceMonthly,
  priceHourly: priceMonthly / 672,
  isAvailable: true,
  regionSlugs: ['nyc3', 'ams3'],
  ...change,
});
export const SIZES = [
  size('s-1vcpu-512mb-10gb', 10, 4, { memoryMb: 512 }),
  size('s-1vcpu-1gb', 25, 6),
  size('s-1vcpu-2gb', 50, 12, { regionSlugs: ['ams3'] }),
  size('512mb', 20, 5, { memoryMb: 512, isAvailable: false }),
];
export const REGIONS: Region[] = [
  {
    slug: 'nyc3',
    name: 'New York 3',
    isAvailable: true,
    features: ['metadata'],
    sizeSlugs: ['s-1vcpu-512mb-10gb', 's-1vcpu-1gb'],
  },
  {
    slug: 'ams3',
    name: 'Amsterdam 3',
    isAvailable: true,
    features: ['metadata'],
    sizeSlugs: ['s-1vcpu-1gb', 's-1vcpu-2gb'],
  },
  { slug: 'sfo1', name: 'San Francisco 1', isAvailable: false, features: ['metadata'], sizeSlugs: [] },
  { slug: 'old1', name: 'Old 1', isAvailable: true, features: [], sizeSlugs: ['s-1vcpu-1gb'] },
];
export const IMAGE: Image = {
  id: 7,
  slug: 'coreos-stable',
  name: '1068.8.0 (stable)',
  distribution: 'CoreOS',
  status: 'available',
  regionSlugs: ['nyc3', 'ams3'],
  minDiskGb: 20,
};
export interface Asked {
  readonly provider: Provider;
  readonly calls: string[];
}

export interface World {
  readonly check?: () => Promise<void>;
  readonly outside?: Partial<OutsideApi>;
}

/** A provider on which every check succeeds. `change` replaces single calls. */
export function askable(change: Partial<CloudApi> = {}, world: World = {}): Asked {
  const calls: string[] = [];
  const answer = <T>(call: string, value: T): Promise<T> => {
    calls.push(call);
    return Promise.resolve(value);
  };
  const cloud: Partial<CloudApi> = {
    getAccount: () => answer('getAccount', ACCOUNT),
    countMachines: () => answer('countMachines', 0),
    listRegions: () => answer('listRegions', REGIONS),
    listSizes: () => answer('listSizes', SIZES),
    getImage: (ref) => answer(`getImage ${ref}`, IMAGE),
    listMachineNames: () => answer('listMachineNames', []),
    ...change,
  };
  const discovery = { check: world.check ?? (() => answer('check', undefined)) };
  const outside: Partial<OutsideApi> = {
    findImage: (image) => answer(`findImage ${image}`, { state: 'available' }),
    findFile: (url) => answer(`findFile ${url.replace(/^.*\//, '')}`, { state: 'available' }),
    ...world.outside,
  };
  // Other methods are missing, so any call that changes something fails.
  return { provider: { clock: createClock(), cloud, discovery, outside } as unknown as Provider, calls };
}

export const context = (signal = new AbortController().signal): OperationContext => ({
  signal,
  report: () => undefined,
});
