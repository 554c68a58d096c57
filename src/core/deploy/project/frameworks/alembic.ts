import { findPackage, findText } from '../facts/code';
import type { Framework } from './framework';

export const alembic: Framework = {
  sign: /^(?:[\w-]+\/)?(?:[\w-]+\/)?alembic\.ini$/,
  newest: ['alembic', 1],
  migration(code) {
    if (findPackage(code, 'flask-migrate') !== undefined && code.root === 'migrations/')
      return { command: 'flask db upgrade', files: ['migrations/alembic.ini'], tool: { python: 'flask-migrate' } };
    const setsAddress = /set_main_option|environ|getenv|settings|create_(?:async_)?engine\(|sqlalchemy\.url["']\] ?=/;
    return {
      command: 'alembic upgrade head',
      root: code.root,
      files: ['alembic.ini'],
      tool: { python: 'alembic' },
      caveat:
        (findPackage(code, 'alembic') === undefined && 'the project does not list Alembic for production') ||
        (findText(code, /\/env\.py$/, setsAddress).length === 0 &&
          "its env.py does not take the database's address from the app"),
    };
  },
};
