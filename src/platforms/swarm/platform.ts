import type { Platform } from '../../core/ports/platform';
import { swarmRedis } from './redis/swarmRedis';
import { swarmDeployer } from './deploy/deployer';
import { swarmRouting } from './router/routing';
import { swarmApps } from './apps/swarmApps';
import { swarmHttps } from './https/swarmHttps';
import { swarmFolders } from './folders/swarmFolders';
import { swarmJobs } from './jobs/swarmJobs';
import { swarmSettings } from './apps/swarmSettings';
import { swarmGit } from './git/swarmGit';
import { SWARM_PORTS, swarmSetup, domainStep, readCurrentDomain } from './setup/setup';
import { swarmPlanning } from './preflight/planning';
import { domainOf } from '../../core/ssh/readDomain';
import { swarmWatch } from './watch/swarmWatch';
import { swarmVotes } from './watch/votes';
import { SWARM_UNIT_NAMES } from './watch/unitNames';
import { swarmDrill } from './drill/swarmDrill';
import { swarmMembership } from './nodes/membership';
import { swarmRecovery } from './nodes/recovery';
import { swarmRoster } from './access/roster';
import { swarmRepairs } from './nodes/repairs';
import { swarmUpdates } from './upkeep/updates';
import { swarmReservedIpMover } from './reservedIp/reservedIpMover';
import { swarmDatabases } from './database/swarmDatabases';
import { callCluster } from './client';
import { swarmPlainRequests } from './plainRequests';
import { swarmAlerts } from './alerts/swarmAlerts';
import { swarmChecks } from './checks/swarmChecks';
import { searchLogs } from './traffic/searchLogs';

/** Docker Swarm, HAProxy and a registry from Debian's packages, joined by an agent on every node. */
export const swarmPlatform: Platform = {
  name: 'swarm',
  title: 'Docker Swarm',
  consensus: 'Swarm',
  // Create
  planning: swarmPlanning,
  ports: SWARM_PORTS,
  setup: swarmSetup,

  // Watch
  votes: swarmVotes,
  unitNames: SWARM_UNIT_NAMES,
  watch: swarmWatch,
  alerts: swarmAlerts,
  production: {
    async change(run, change) {
      await callCluster(run, 'changeProduction', change);
    },
  },

  // Change nodes
  members: swarmMembership,
  roster: swarmRoster,
  recovery: swarmRecovery,
  repairs: swarmRepairs,
  updates: swarmUpdates,
  reservedIpMover: swarmReservedIpMover,
  drill: swarmDrill,

  // Apps
  apps: swarmApps,
  appSettings: swarmSettings,
  traffic: { searchLogs },
  checks: swarmChecks,
  scheduledJobs: swarmJobs,
  sharedFolders: swarmFolders,
  deployer: swarmDeployer,
  git: swarmGit,
  routing: swarmRouting,
  https: swarmHttps,
  databases: swarmDatabases,
  redis: swarmRedis,
  plainRequests: swarmPlainRequests,

  // Manage the platform itself
  settings: {
    read: async (run) => ({ domain: (await readCurrentDomain(run)) ?? domainOf(run) }),
    steps: ({ domain }) => [domainStep(domain)],
    hasKey: false,
  },
};
