/** Finds the commands that a folder's framework needs: its migrations and its worker. */
import path from 'node:path';
import { findSign, inGemfile, inPackage, type SentFiles } from '../signs';
import { isPlain } from '../templates/project';

export interface Command {
  readonly command: string;
  readonly source: string;
  /** False: it is only offered. */
  readonly isSure?: boolean;
}

export const HORIZON = { files: /^composer\.json$/, pattern: /"(laravel\/horizon)"/ };

/** Where other hosts have the command that runs before a release. */
const RELEASE_COMMANDS = [
  { files: /^fly\.toml$/, pattern: /^[ \t]*release_command ?= ?["'](.{1,500})["']\s*$/m },
  { files: /^app\.json$/, pattern: /"(?:predeploy|postdeploy(?=" ?: ?"[^"]{0,200}migrat))" ?: ?"([^"\\]{1,500})"/ },
];

export async function findMigration(files: SentFiles, dockerfile: string): Promise<Command | undefined> {
  const named = await findSign(files, RELEASE_COMMANDS);
  if (named !== undefined) return { command: named.sign, source: named.source };
  const workDir = [...dockerfile.matchAll(/^WORKDIR +(\S+)/gim)].at(-1)?.[1]?.replace(/\/?$/, '/') ?? '';
  /** The path in the container, if the image starts in the file's top folder or has only that folder. */
  const inImage = (file: string): string => {
    const top = file.slice(0, file.indexOf('/') + 1);
    const isCopiedAlone = dockerfile
      .split('\n')
      .some((line) => /^COPY (?:--\S+ |)(?:\.\/|)(\w+)\/? (?:\.\/?|\/\w+\/?)\s*$/.exec(line)?.[1] === top.slice(0, -1));
    return workDir.endsWith(`/${top}`) || isCopiedAlone ? file.slice(top.length) : file;
  };
  const find = (pattern: RegExp): string | undefined =>
    files.names.find(
      (name) =>
        isPlain(name) &&
        pattern.test(name.endsWith('manage.py') || /alembic|prestart/.test(name) ? inImage(name) : name),
    );
  const having = (pattern: RegExp, command: (file: string) => string, isSure = true): Command | undefined => {
    const source = find(pattern);
    return source === undefined ? undefined : { command: command(source), source, isSure };
  };
  const script = await findSign(files, [{ files: /^package\.json$/, pattern: /"((?:db:|)migrate)" ?:/ }]);
  // A last stage that takes only the output of a build has neither the tool nor the migrations.
  const stages = dockerfile.split(/^FROM\s/im);
  const last = stages.at(-1) ?? '';
  const isWhole = stages.length <= 2 || /^COPY .{0,200}(?: \.|\/app\/?|prisma\/?|drizzle\/?) \S+\s*$/im.test(last);
  const prisma = (file: string): string => {
    const how = files.names.includes(`${path.posix.dirname(file)}/migrations`) ? 'migrate deploy' : 'db push';
    return `npx prisma ${how}${file === 'prisma/schema.prisma' ? '' : ` --schema ${file}`}`;
  };
  const hasDrizzle = (await findSign(files, [inPackage('drizzle-kit')])) !== undefined;
  const isPruned = /--omit[= ]dev|--prod\b|--production|--only=prod/.test(dockerfile) && !hasDrizzle;
  const drizzle = `npx drizzle-kit ${find(/\/meta\/_journal\.json$/) === undefined ? 'push' : 'migrate'}`;
  return (
    having(/^(?:\w+\/|)manage\.py$/, (file) => `python ${inImage(file)} migrate --noinput`) ??
    having(/^(?:scripts\/|)prestart\.sh$/, (file) => `bash ${inImage(file)}`) ??
    having(/^alembic\.ini$/, () => 'alembic upgrade head') ??
    (files.names.includes('migrations/alembic.ini')
      ? { command: 'flask db upgrade', source: 'migrations/alembic.ini' }
      : undefined) ??
    having(/^rel\/overlays\/bin\/migrate$/, () => 'bin/migrate') ??
    having(/^bin\/rails$/, () => 'bin/rails db:prepare') ??
    having(/^artisan$/, () => 'php artisan migrate --force') ??
    having(/^medusa-config\.[jt]s$/, () => 'npx medusa db:migrate', isWhole) ??
    (find(/^src\/migrations$/) === undefined
      ? undefined
      : having(/^src\/payload\.config\.ts$/, () => 'npx payload migrate', isWhole)) ??
    having(/(?:^|\/)schema\.prisma$/, prisma, isWhole) ??
    having(/^drizzle\.config\.\w+$/, () => drizzle, isWhole && !isPruned) ??
    (script && { command: `npm run ${script.sign}`, source: script.source, isSure: isWhole })
  );
}

export async function findWorker(files: SentFiles): Promise<Command | undefined> {
  const celery = files.names.find((name) => /^\w+\/celery(?:_app|)\.py$/.test(name));
  if (celery !== undefined)
    return { command: `celery -A ${celery.slice(0, -'.py'.length).replace('/', '.')} worker`, source: celery };
  const sidekiq = await findSign(files, [inGemfile('sidekiq')]);
  if (sidekiq !== undefined) return { command: 'bundle exec sidekiq', source: sidekiq.source };
  const horizon = await findSign(files, [HORIZON]);
  if (horizon !== undefined) return { command: 'php artisan horizon', source: horizon.source };
  return files.names.includes('bin/jobs') ? { command: 'bin/jobs', source: 'bin/jobs' } : undefined;
}
