import { describeMaintenance, describePassword, describeWork, type AppModes } from '../../core/model/apps/modes';

export type DescribedMode = ReturnType<typeof describeModes>[number];

/** The words for an app's modes, in the tree and in App Settings. */
export function describeModes(modes: AppModes = {}) {
  const { password, maintenance } = modes;
  return [
    {
      name: 'password',
      label: 'Password',
      description: describePassword(modes),
      detail: 'Keeps strangers and search engines out of the site, as a staging copy needs.',
      isDefault: password === undefined,
    },
    {
      name: 'jobs',
      label: 'Jobs and workers',
      description: describeWork(modes),
      detail: 'While they are off, no scheduled job starts, and only the web processes run.',
      isDefault: modes.areJobsOff !== true,
    },
    {
      name: 'maintenance',
      label: 'Maintenance',
      description: describeMaintenance(modes),
      detail: 'Closes the site to all visitors but you, and pauses its jobs and workers.',
      isDefault: maintenance === undefined,
    },
  ] as const;
}
