import type { Framework } from './framework';

export const knex: Framework = {
  sign: /^(?:\.\.\/.*\/)?knexfile\.[cm]?js$/,
  newest: ['knex', 3],
  migration: ({ source, root }) => ({
    command: 'npx knex migrate:latest',
    root,
    files: [source.slice(root.length)],
    tool: { npm: 'knex' },
  }),
};
