import type { Framework } from './framework';

export const phoenix: Framework = {
  sign: 'phoenix',
  values: { PHX_HOST: 'host', MIX_ENV: { switchTo: 'prod' } },
  // Its release has this script beside the server's.
  migration: ({ files, dockerfile }) =>
    files.includes('rel/overlays/bin/migrate') && dockerfile.includes('/app/bin/server')
      ? { command: '/app/bin/migrate', files: ['rel/overlays/bin/migrate'], isBuilt: true }
      : undefined,
};
