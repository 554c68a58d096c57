import { invalidInput } from '../model/errors';
import type { Platform } from '../ports/platform';

const LACKS = {
  appSettings: 'has no settings for apps and their routers. Run Set App Configuration to set environment variables',
  https: "can't order certificates. Add your own to its routers",
  installation: 'has no swap unit, and is not installed, started or stopped by itself. Run Repair Cluster instead',
  settings: "can't be configured",
  units: 'has no units that can be changed or read one by one. Run Repair Cluster to restart what has stopped',
  users: 'has no administrator and no users. Run Add Git Key to let a colleague deploy',
} as const;

/** Menus hide what a platform lacks, but programs may still ask for it. @throws ClusterError invalidInput */
export function required<Part extends keyof typeof LACKS>(platform: Platform, part: Part): NonNullable<Platform[Part]> {
  const found = platform[part];
  if (found === undefined) throw invalidInput(`${platform.title} ${LACKS[part]}.`);
  return found;
}
