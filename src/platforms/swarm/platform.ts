import type { Platform } from '../../core/ports/platform';
import { SWARM_PORTS, swarmSetup } from './setup/setup';
import { swarmPlanning } from './preflight/planning';

const members = {
  name: 'swarm',
  title: 'Docker Swarm',
  consensus: 'Swarm',
  // Create
  planning: swarmPlanning,
  ports: SWARM_PORTS,
  setup: swarmSetup,

  // Watch

  // Change nodes

  // Apps

  // Manage the platform itself
} satisfies Partial<Platform>;

/** Docker Swarm, HAProxy and a registry from Debian's packages, joined by an agent on every node. */
export const swarmPlatform = members as unknown as Platform;
