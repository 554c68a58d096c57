/** Finds signs that an app keeps data on its own disk. */
import path from 'node:path';
import { folderPathProblem } from '../model/sharedFolders';
import { listOf, parseDockerfile, unquoted, wordsOf, type Instruction } from './dockerfile';
import { findMediaRoot } from './mediaRoot';
import { findSign, PACKAGE, PYTHON, type Rule, type SentFiles, type Sign } from './signs';
import { readStages } from './stages';

const SETTINGS = /(?:^|\/)settings(?:\/\w+|)\.py$/;
const MANIFESTS = new RegExp(`${PACKAGE.source}|${PYTHON.source}|(?:^|/)composer\\.json$`);

/** `place` is the usual one, below the working directory. */
const UPLOADS: readonly (Rule & { readonly place: string })[] = [
  {
    files: PACKAGE,
    pattern: /"(multer|express-fileupload|formidable|@fastify\/multipart|koa-body)"\s*:/,
    place: 'uploads',
  },
  { files: PACKAGE, pattern: /"@strapi\/strapi"\s*:/, sign: "Strapi's media library", place: 'public/uploads' },
  {
    files: /collections\/Media\.ts$/,
    pattern: /staticDir:.{0,80}public\/media/,
    sign: "Payload's uploads",
    place: 'public/media',
  },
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
  { files: /(?:^|\/)go\.mod$/, pattern: /(mattn\/go-sqlite3|modernc\.org\/sqlite)\b/ },
  { files: /(?:^|\/)Cargo\.toml$/, pattern: /\b(rusqlite)\b/ },
];
const POSTGRES_CLIENT: Rule = { files: /(?:^|\/)(?:Gemfile|package\.json)$/, pattern: /["'](pg|postgres)["']/ };

export async function findUploadLibrary(files: SentFiles) {
  const found = await findSign(files, UPLOADS);
  return found === undefined || (await findSign(files, [BUCKET_CLIENT])) !== undefined ? undefined : found;
}

/** An app that also has a client for PostgreSQL probably uses SQLite only in development. */
export async function findSqlite(files: SentFiles): Promise<Sign | undefined> {
  const found = await findSign(files, SQLITE);
  return found === undefined || (await findSign(files, [POSTGRES_CLIENT])) !== undefined ? undefined : found;
}

export async function warnOfSqlite(files: SentFiles): Promise<string[]> {
  const found = await findSqlite(files);
  if (found === undefined) return [];
  return [
    `The app uses ${found.sign}. Each process gets its own SQLite file, which is lost at the next deploy or restart, and a shared folder can't hold one. Run Add Database to get PostgreSQL.`,
  ];
}

const argumentsOf = ({ rest }: Instruction): string[] => listOf(rest) ?? wordsOf(rest).map(unquoted);

/** Where the whole folder is copied, or a build's top folder to the same place. The base image probably starts there. */
const findCopyTarget = (instructions: readonly Instruction[]): string | undefined =>
  instructions
    .flatMap((each) => (each.name === 'COPY' ? [argumentsOf(each).slice(-2)] : []))
    .find(
      ([from, to = '']) => /^\/[\w/-]+$/.test(to) && (from === '.' || (from === to && to.lastIndexOf('/') === 0)),
    )?.[1];

/** What a plan offers a shared folder for. `path` is where the files probably go in the container. */
export async function findUploads(
  files: SentFiles,
  dockerfile: string,
): Promise<(Sign & { path?: string }) | undefined> {
  const stages = readStages(parseDockerfile(dockerfile));
  const having = (wanted: string, from: typeof stages): string[] =>
    from.flatMap(({ instructions }) => instructions.filter(({ name }) => name === wanted).flatMap(argumentsOf));
  // A last stage without WORKDIR mostly inherits that of an earlier one.
  const named = having('WORKDIR', stages).reduce((from, to) => path.posix.resolve(from, to).slice(0, 1000), '/');
  const workDir = named === '/' ? (findCopyTarget(stages.at(-1)?.instructions ?? []) ?? named) : named;
  const [volume] = having('VOLUME', stages.slice(-1));
  // An app with SQLite tends to keep that beside its uploads, as Rails does.
  if ((await findSqlite(files)) !== undefined) return undefined;
  const library = await (volume === undefined ? findUploadLibrary(files) : findSign(files, UPLOADS));
  const isDjango = library?.rule.files === SETTINGS;
  const settings = isDjango ? await files.folders.readText(files.folder, library.source) : undefined;
  const written = library && settings !== undefined ? findMediaRoot(library.source, settings) : undefined;
  // Without a WORKDIR, the base image may have one.
  const isKnown = workDir !== '/' || written?.startsWith('/') === true;
  const usual = library && isKnown ? path.posix.resolve(workDir, written ?? library.rule.place) : undefined;
  const declared = volume?.includes('$') === false ? path.posix.resolve(workDir, volume) : undefined;
  const isOfLibrary = volume === undefined || (usual !== undefined && declared?.startsWith(`${usual}/`) === true);
  const [found, place] = isOfLibrary ? [library, usual] : [{ sign: 'a VOLUME', source: 'Dockerfile' }, declared];
  const isValid = place !== undefined && folderPathProblem(place) === undefined;
  return found && { sign: found.sign, source: found.source, ...(isValid && { path: place }) };
}
