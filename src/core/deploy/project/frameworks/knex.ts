import type { Framework } from './framework';

/** The knexfile may name any folder, but Knex begins the name of each file with its time. */
const MIGRATION = /migrat|(?:^|\/)\d[^/]*\.(?:[cm]?[jt]s|sql)$/i;

export const knex: Framework = {
  sign: /^(?:\.\.\/.*\/)?knexfile\.[cm]?js$/,
  newest: ['knex', 3],
  migration: ({ source, root, files, unread }) => ({
    command: 'npx knex migrate:latest',
    root,
    files: [source.slice(root.length)],
    tool: { npm: 'knex' },
    caveat: unread.length === 0 && !files.some((file) => MIGRATION.test(file)) && 'no migration was found',
  }),
};
