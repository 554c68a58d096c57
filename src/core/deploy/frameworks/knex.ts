import type { Framework } from './framework';

export const knex: Framework = {
  sign: /^knexfile\.[cm]?js$/,
  newest: ['knex', 3],
  migration: ({ source }) => ({ command: 'npx knex migrate:latest', files: [source], tool: { npm: 'knex' } }),
};
