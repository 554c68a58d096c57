import { isAppUnit } from './apps';
import type { ClusterSnapshot } from './snapshot';

/** `deis-router@1` for `deis-router@1.service`. */
export const withoutSuffix = (unit: string): string => unit.replace(/\.service$/, '');

/** Whether the unit runs one of this product's own programs. An app may be called deis-shop. */
export const isDeisUnit = (name: string): boolean => name.startsWith('deis-') && !isAppUnit(name);

/** Also true if it is stopped. During a setup, the units tell. */
export const isPlatformInstalled = ({ platform, units }: Pick<ClusterSnapshot, 'platform' | 'units'>): boolean =>
  platform === undefined ? units.some(({ name }) => isDeisUnit(name)) : platform.state !== 'notInstalled';

/** What moves between nodes, in the user's words. */
export const unitWords = ({ software }: Pick<ClusterSnapshot, 'software'>): { one: string; many: string } =>
  software.work === 'processes' ? { one: 'process', many: 'processes' } : { one: 'unit', many: 'units' };
