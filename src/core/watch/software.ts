import { ABILITIES, type Software } from '../model/snapshot';
import type { Platform } from '../ports/platform';

export function describeSoftware(platform: Platform): Software {
  const { name, title, consensus, unitNames, ports } = platform;
  return {
    name,
    title,
    consensus,
    ...unitNames,
    publicPorts: ports.public,
    lacks: ABILITIES.filter((ability) => !(ability in platform)),
  };
}
