/** Finds signs that an app keeps data on its own disk. */
import path from 'node:path';
import { folderPathProblem } from '../model/sharedFolders';
import type { FolderReader } from '../ports/tools';
import { listOf, parseDockerfile, unquoted, wordsOf, type Instruction } from './dockerfile';
import { readStages } from './stages';

export interface Uploads {
  /** Follows "The app uses". */
  readonly sign: string;
  /** Where they probably go in the container. */
  readonly path?: string;
}

interface Rule {
  readonly files: RegExp;
  /** Its first group is the name, unless `sign` is given. */
  readonly pattern: RegExp;
  readonly sign?: string;
  /** The usual place below the working directory. */
  readonly place?: string;
}

const PACKAGE = /(?:^|\/)package\.json$/;
const PYTHON = /(?:^|\/)(?:requirements(?:[^/]*|\/[^/]*)\.(?:txt|in)|pyproject\.toml|Pipfile)$/;
const SETTINGS = /(?:^|\/)settings(?:\/\w+|)\.py$/;
const MANIFESTS = new RegExp(`${PACKAGE.source}|${PYTHON.source}|(?:^|/)composer\\.json$`);

const UPLOADS: readonly Rule[] = [
  {
    files: PACKAGE,
    pattern: /"(multer|express-fileupload|formidable|@fastify\/multipart|koa-body)"\s*:/,
    place: 'uploads',
  },
  { files: PACKAGE, pattern: /"@strapi\/strapi"\s*:/, sign: "Strapi's media library", place: 'public/uploads' },
  { files: PACKAGE, pattern: /"payload"\s*:/, sign: "Payload's uploads", place: 'media' },
  { files: SETTINGS, pattern: /^MEDIA_ROOT\s*=/m, sign: "Django's MEDIA_ROOT", place: 'media' },
  { files: PYTHON, pattern: /(?<![\w.-])(flask[-_](?:re)?upload(?:s|ed))(?![\w.-])/i, place: 'uploads' },
  {
    files: /(?:^|\/)config\/environments\/production\.rb$/,
    pattern: /active_storage\.service\s*=\s*:local\b/,
    sign: "Active Storage's disk",
    place: 'storage',
  },
  { files: /(?:^|\/)Gemfile$/, pattern: /\bgem[ (]+["'](carrierwave|shrine)["']/, place: 'public/uploads' },
  {
    files: /(?:^|\/)composer\.json$/,
    pattern: /"laravel\/framework"/,
    sign: "Laravel's storage",
    place: 'storage/app',
  },
];

/** With one of these, the uploads probably go to a bucket already. */
const BUCKET_CLIENT: Rule = {
  files: MANIFESTS,
  pattern: /(multer-s3|client-s3|upload-aws-s3|storage-s3|cloudinary|django[-_]storages|flysystem-aws-s3)/,
};

const SQLITE: readonly Rule[] = [
  { files: PACKAGE, pattern: /"dependencies"\s*:[^}]*"(better-sqlite3|sqlite3|sqlite)"\s*:/ },
  { files: /\.prisma$/, pattern: /provider\s*=\s*"sqlite"/, sign: "Prisma's sqlite provider" },
  { files: PYTHON, pattern: /(?<![\w.-])(aiosqlite|sqlite[-_]utils)(?![\w.-])/ },
  { files: /(?:^|\/)Gemfile$/, pattern: /^gem[ (]+["'](sqlite3)["']/m },
  { files: /(?:^|\/)go\.mod$/, pattern: /(mattn\/go-sqlite3|modernc\.org\/sqlite)\b(?!.*indirect)/ },
  { files: /(?:^|\/)Cargo\.toml$/, pattern: /\b(rusqlite)\b/ },
];
const POSTGRES_CLIENT: Rule = { files: /(?:^|\/)(?:Gemfile|package\.json)$/, pattern: /["'](pg|postgres)["']/ };

const MAX_FILES = 20;

interface Project {
  readonly folders: FolderReader;
  readonly folder: string;
  /** The files that are sent. */
  readonly names: readonly string[];
}

async function findFirst({ folders, folder, names }: Project, rules: readonly Rule[]) {
  const own = names.filter((name) => !/(?:^|\/)(?:node_modules|site-packages|vendor)\//.test(name));
  for (const rule of rules) {
    for (const file of own.filter((name) => rule.files.test(name)).slice(0, MAX_FILES)) {
      const text = (await folders.readText(folder, file).catch(() => undefined)) ?? '';
      const found = rule.pattern.exec(text.replaceAll(/(?:^|\s)#.*/g, ''));
      if (found !== null) return { sign: rule.sign ?? found[1] ?? '', place: rule.place };
    }
  }
  return undefined;
}

export async function findUploadLibrary(project: Project) {
  const found = await findFirst(project, UPLOADS);
  return found === undefined || (await findFirst(project, [BUCKET_CLIENT])) !== undefined ? undefined : found;
}

/** An app that also has a client for PostgreSQL probably uses SQLite only in development. */
export async function warnOfSqlite(project: Project): Promise<string[]> {
  const found = await findFirst(project, SQLITE);
  if (found === undefined || (await findFirst(project, [POSTGRES_CLIENT])) !== undefined) return [];
  return [
    `The app uses ${found.sign}. Each process gets its own SQLite file, which is lost at the next deploy or restart, and a shared folder can't hold one. Run Add Database to get PostgreSQL.`,
  ];
}

const argumentsOf = ({ rest }: Instruction): string[] => listOf(rest) ?? wordsOf(rest).map(unquoted);

/** What a deploy offers a shared folder for. */
export async function findUploads(
  folders: FolderReader,
  folder: string,
  signal: AbortSignal,
): Promise<Uploads | undefined> {
  const stages = readStages(parseDockerfile((await folders.readText(folder, 'Dockerfile')) ?? ''));
  const having = (wanted: string, from: typeof stages): string[] =>
    from.flatMap(({ instructions }) => instructions.filter(({ name }) => name === wanted).flatMap(argumentsOf));
  // A last stage without WORKDIR mostly inherits that of an earlier one.
  const workDir = path.posix.resolve('/', ...having('WORKDIR', stages));
  const [volume] = having('VOLUME', stages.slice(-1));
  const { names } = await folders.pack(folder, signal);
  const project = { folders, folder, names };
  // An app with SQLite tends to keep that beside its uploads, as Rails does.
  if ((await warnOfSqlite(project)).length > 0) return undefined;
  const found = volume === undefined ? await findUploadLibrary(project) : { sign: 'a VOLUME', place: volume };
  if (found === undefined) return undefined;
  const place = path.posix.resolve(workDir, found.place ?? '');
  return { sign: found.sign, ...(folderPathProblem(place) === undefined && { path: place }) };
}
