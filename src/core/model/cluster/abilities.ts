import { invalidInput, type ClusterError } from '../errors';

interface Declaration {
  /** Follows the platform's title in the error for a command that needs the ability. */
  readonly refusal: string;
  /** The field of `software` that is true if the platform has the ability. Only the five oldest are listed in `lacks` instead. */
  readonly flag?: `has${string}`;
}

/**
 * What only some platforms can do. A platform has an ability if it has the member of `Platform` with that name. The snapshot, the
 * menus, the palette and the refusals are all derived from this table.
 */
const DECLARATIONS = {
  settings: { refusal: "can't be configured." },
  installation: {
    refusal:
      "has no swap unit, and can't be installed, started or stopped separately from its nodes. Run Repair Cluster instead.",
  },
  units: { refusal: 'has no commands for individual units. Run Show App Logs, or open a terminal on the node.' },
  users: { refusal: 'has no administrator and no users. Run Add Git Key to let a colleague deploy.' },
  git: { refusal: 'has no git keys. Deploy App pushes with a key of its own.' },
  updates: { flag: 'hasUpdates', refusal: "no longer receives updates, so its nodes can't be updated." },
  appSettings: {
    flag: 'hasAppSettings',
    refusal: 'has no settings for apps and their routers. Run Set App Configuration to set environment variables.',
  },
  reservedIpMover: { flag: 'hasAddressMover', refusal: "can't move its reserved IP. The extension does that." },
  https: { flag: 'hasHttps', refusal: "can't order certificates. Add your own certificates to its routers." },
  databases: { flag: 'hasDatabases', refusal: 'has no databases for apps. Use a database outside the cluster.' },
  sharedFolders: { flag: 'hasSharedFolders', refusal: 'has no shared folders. Keep uploads in a bucket.' },
  redis: { flag: 'hasRedis', refusal: 'has no Redis for apps. Use a Redis outside the cluster.' },
  alerts: { flag: 'hasAlerts', refusal: "can't send alerts. Use a monitoring service outside the cluster." },
  traffic: { flag: 'hasTraffic', refusal: 'counts no requests and keeps no old logs. Run Show App Logs.' },
  checks: { flag: 'hasChecks', refusal: 'does not check running apps.' },
  production: { flag: 'hasProduction', refusal: 'is for learning, so it has no list of steps to production.' },
  scheduledJobs: { flag: 'hasScheduledJobs', refusal: 'has no scheduled jobs.' },
} as const satisfies Record<string, Declaration>;

export type Ability = keyof typeof DECLARATIONS;
export const ABILITIES = Object.keys(DECLARATIONS) as readonly Ability[];

type Flag = Extract<(typeof DECLARATIONS)[Ability], { flag: string }>['flag'];

/** The abilities as the public snapshot has them. Read them with `hasAbility`. */
export type AbilityFields = Readonly<Partial<Record<Flag, true>>> & { readonly lacks: readonly Ability[] };

type WithAbilities = Partial<Record<Ability, object>> & { readonly title: string };

function flagOf(ability: Ability): Flag | undefined {
  const declaration = DECLARATIONS[ability];
  return 'flag' in declaration ? declaration.flag : undefined;
}

export function describeAbilities(platform: WithAbilities): AbilityFields {
  const flags = ABILITIES.flatMap((ability) => (platform[ability] && flagOf(ability)) ?? []);
  return {
    ...Object.fromEntries(flags.map((flag) => [flag, true])),
    lacks: ABILITIES.filter((ability) => platform[ability] === undefined && flagOf(ability) === undefined),
  };
}

export function hasAbility({ software }: { readonly software: AbilityFields }, ability: Ability): boolean {
  const flag = flagOf(ability);
  return flag === undefined ? !software.lacks.includes(ability) : software[flag] === true;
}

export const missingAbility = (platform: { readonly title: string }, ability: Ability): ClusterError =>
  invalidInput(`${platform.title} ${DECLARATIONS[ability].refusal}`);

/** Menus hide what a platform lacks, but API callers may still ask for it. @throws ClusterError invalidInput */
export function required<P extends WithAbilities, A extends Ability>(platform: P, ability: A): NonNullable<P[A]> {
  const member = platform[ability];
  if (member === undefined) throw missingAbility(platform, ability);
  return member;
}
