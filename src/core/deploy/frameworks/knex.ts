import type { Framework } from './framework';

export const knex: Framework = {
  sign: /^knexfile\.[cm]?js$/,
  migration: ({ source }) => ({ command: 'npx knex migrate:latest', files: [source], tool: { npm: 'knex' } }),
};
