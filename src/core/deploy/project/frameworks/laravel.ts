import { findPackage, findText } from '../facts/code';
import type { Command, Found, Framework } from './framework';

/** The default in the app's own configuration, or else the framework's. Since version 11, that is the database. */
function defaultDriver(code: Found, name: string, upToVersion10: string): string {
  const own = findText(code, /^config\//, new RegExp(String.raw`env\(["']${name}["'], ?["'](\w+)`))[0]?.sign;
  const major = Number(/\d+/.exec(findPackage(code, 'laravel/framework')?.range ?? '')?.[0]);
  return own ?? (major <= 10 ? upToVersion10 : 'database');
}

function findWorker(code: Found): Command | undefined {
  if (findPackage(code, 'laravel/horizon') !== undefined) return { command: 'php artisan horizon', files: ['artisan'] };
  // Generated classes import the interface without using it.
  if (findText(code, /\.php$/, /\bimplements [^{]{0,200}\bShouldQueue/).length === 0) return undefined;
  return {
    command: 'php artisan queue:work',
    files: ['artisan'],
    caveat:
      defaultDriver(code, 'QUEUE_CONNECTION', 'sync') === 'sync' &&
      'the app queues jobs only if QUEUE_CONNECTION names a queue',
  };
}

export const laravel: Framework = {
  sign: /^artisan$/,
  newest: ['laravel/framework', 13],
  values: (code) => ({
    APP_KEY: { bytes: 32, encoding: 'base64', prefix: 'base64:' },
    APP_ENV: { switchTo: 'production' },
    APP_DEBUG: { switchTo: 'false' },
    LOG_CHANNEL: { switchTo: 'stderr' },
    // A form that reaches another process would not find its session.
    SESSION_DRIVER: { unfit: 'file', fit: 'cookie', fallback: defaultDriver(code, 'SESSION_DRIVER', 'file') },
  }),
  reads: [
    'APP_KEY',
    'APP_URL',
    'APP_ENV',
    'LOG_CHANNEL',
    'SESSION_DRIVER',
    'DB_HOST',
    'DB_PORT',
    'DB_DATABASE',
    'DB_USERNAME',
    'DB_PASSWORD',
  ],
  // A variable chooses its database, but the image needs the driver.
  store: ({ dockerfile, source }) =>
    /pdo[_-]mysql|php[\d.]*-mysql|^FROM php:/im.test(dockerfile) && !dockerfile.includes('pgsql')
      ? { kind: 'other', sign: 'an image without the extension pdo_pgsql', source: 'Dockerfile' }
      : { kind: 'postgres', sign: 'Laravel', source },
  databaseVariables: { DB_CONNECTION: 'pgsql' },
  migration: { command: 'php artisan migrate --force', files: ['artisan'] },
  worker: findWorker,
  uploads: { sign: "Laravel's storage", source: 'artisan', path: 'storage/app' },
  advice: (code) =>
    findText(
      code,
      /^(?:routes\/console|app\/Console\/Kernel|bootstrap\/app)\.php$/,
      /\bSchedule::\w+\(|\$schedule->/,
    ).map(({ source }) => ({
      text: 'The schedule, unless something runs "php artisan schedule:run" every minute. List that under "cron" in app.json',
      source,
    })),
  health: (code) => findText(code, /^bootstrap\/app\.php$/, /\bhealth: ["'](\/[\w/-]+)["']/)[0]?.sign,
};
