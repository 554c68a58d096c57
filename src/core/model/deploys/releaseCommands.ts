/** The release commands that a plan chooses by itself. Version 0.4.0 did not note which those were, so they are known by their text. */
import { isDeployFailure, type DeployFailure } from './deployFailure';

const MIGRATIONS = [
  'python manage.py migrate --noinput',
  'alembic upgrade head',
  'flask db upgrade',
  'bin/rails db:prepare',
  'php artisan migrate --force',
  '/app/bin/migrate',
  'npx payload migrate',
  'npx prisma migrate deploy',
  'npx drizzle-kit migrate',
  'npx knex migrate:latest',
];
const IN_FOLDER = /^cd \S+ && /;

const bare = (command: string): string => command.replace(IN_FOLDER, '').replace(/ --schema \S+$/, '');

/** For TypeORM, the plan takes a script of the project. */
export const isKnownMigration = (command: string): boolean =>
  MIGRATIONS.includes(bare(command)) || /^npm run [\w:-]{0,40}migrat[\w:-]{0,40}$/.test(bare(command));

/** Without a terminal, Drizzle's `push` exits with 0 although it has failed or could not ask. */
export const DRIZZLE_PUSH =
  "npx drizzle-kit push 2>&1 | tee /tmp/push && grep -qE 'Changes applied|No changes detected' /tmp/push";

/** Whether it is a `push` exactly as a plan writes it. Agents of version 5 know no other. */
export const isPlannedPush = (command: string): boolean =>
  bare(command) === 'npx prisma db push' || command.endsWith(DRIZZLE_PUSH);

const PUSH = /\b(?:(prisma)(?:@\S{1,40})? +db +push|(drizzle-kit)(?:@\S{1,40})? +push|db:push)\b([^;&|]{0,500})/;
const NAMES_FILE = / --(?:schema|config)[= ]\S+/;

/** If the command has the `push` of Drizzle or Prisma anywhere, gives that alone in its form for a terminal, which asks before it changes data. */
export function interactivePushOf(command: string): string | undefined {
  const found = PUSH.exec(command);
  if (found === null) return undefined;
  const [, prisma, drizzle, options = ''] = found;
  const inFolder =
    command
      .slice(0, found.index)
      .match(/\bcd \S{1,500} && /g)
      ?.join('') ?? '';
  const file = NAMES_FILE.exec(options)?.[0] ?? '';
  if (prisma !== undefined) return `${inFolder}npx prisma db push${file}`;
  return inFolder + (drizzle === undefined ? 'npm run db:push' : `npx drizzle-kit push${file} --strict --verbose`);
}

/** For a change that releases an image which has run before. */
export interface ReleaseOptions {
  readonly skipReleaseCommand?: boolean | undefined;
}

export interface ConfigOptions extends ReleaseOptions {
  /** The extension has only put new addresses into the variables, so those of a deis.jsonc don't become overrides. */
  readonly isAddressUpdate?: boolean;
}

/** Whether a change has failed in its release command. */
export const failedInReleaseCommand = (error: unknown): error is DeployFailure =>
  isDeployFailure(error) && error.step === 'releaseCommand';
