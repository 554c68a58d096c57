/** Which files are data, by their place and their first bytes. There is no I/O here. */
import path from 'node:path';
import { isInFolder } from '../../core/model/data/folders';

const SYSTEM_PLACE = /^\/(?:tmp|run|var\/(?:tmp|log|lib\/(?:apt|dpkg|rpm|nginx))|usr\/(?:local\/)?lib)(?:\/|$)/;
/** Strapi keeps its database in `.tmp`, so that name is not among them. */
const TEMPORARY = /[/_-]te?mp(?:\/|$)|\/thumb(?:nail)?s(?:\/|$)/i;
const PACKAGES = /\/(?:node_modules|(?:site|dist)-packages|\.git|\.npm|\.yarn|\.bun|\.?pnpm(?:-store)?)(?:\/|$)/;
const COMPILED = /\/(?:\.next\/(?:server|static|dev)|\.nuxt|\.svelte-kit|_astro|dist\/assets)(?:\/|$)/;
/** A browser that renders PDFs keeps its profile in SQLite. */
const BROWSER_PROFILE = /\/(?:\.pki|\.mozilla|\.config\/(?:chromium|google-chrome[\w-]{0,20}))(?:\/|$)/;
/** The last two are the timer of Celery and the index of Nuxt Content. Both are made again at a start. */
const DERIVED_FILE = /\.(?:tmp|part)$|^celerybeat-schedule|^contents\.sqlite$/i;
/** A name that ends with the word, or one of the names that programs form with it. `geocaches` and `cachet` are something else. */
const CACHE =
  /(?<![a-z])(?:py|op|c|scc|ca|go|eh|mem|disk|file|http|web|page|image|img|tile|font|\w*lint)?cache(?:s|d|dir|db|files?)?(?![a-z])|cache(?![a-z])/i;
const UPLOAD_FOLDER = /upload|^attachments?$|^media$/i;

/** The app's own folder may have any name, so only the rest of a path says what it holds. */
function withoutWorkDir(place: string, workDir: string): string {
  if (isInFolder(place, workDir)) return '';
  return isInFolder(workDir, place) ? place.slice(workDir.length) : place;
}

const namesCache = (text: string): boolean => CACHE.test(text.replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' '));

/** Visitors choose the names of such files. */
export const isAmongUploads = (file: string, workDir: string): boolean =>
  withoutWorkDir(path.posix.dirname(file), workDir)
    .split('/')
    .some((name) => UPLOAD_FOLDER.test(name));

export const holdsNoData = (folder: string, workDir: string): boolean =>
  [SYSTEM_PLACE, TEMPORARY, PACKAGES, COMPILED, BROWSER_PROFILE].some((place) => place.test(folder)) ||
  namesCache(withoutWorkDir(folder, workDir));

export function isDerived(file: string, workDir: string): boolean {
  const name = path.posix.basename(file);
  return DERIVED_FILE.test(name) || (namesCache(name) && !isAmongUploads(file, workDir));
}

const RUNTIME_FOLDER = /\/(?:[._]?(?:logs?|sessions?|pids?)|flask_session)\//i;
/** With the endings of rotated logs. LevelDB and others keep their newest records in a file such as `000003.log`. */
const RUNTIME_FILE =
  /^(?!0\d+\.log$).*[._-]log(?:[._-][\d._-]+)?(?:\.gz)?$|^(?:log\.txt|nohup\.out|\.sessions\.json)$|^sess_|\.pid$/i;
/** What Laravel, Next.js, Django, Tomcat, Streamlit, Java and Python make again when it is missing. */
const REMADE =
  /\/(?:storage\/framework|\.next|staticfiles|work\/(?:Catalina|Tomcat)|\.java\/fonts)\/|\/\.streamlit\/machine_id|\.pyc$/;

/** Logs, sessions, pid files and the output of frameworks. A file of a known format counts even there. */
export function isByproduct(file: string, workDir: string): boolean {
  if (REMADE.test(file)) return true;
  if (isAmongUploads(file, workDir)) return false;
  return RUNTIME_FOLDER.test(withoutWorkDir(file, workDir)) || RUNTIME_FILE.test(path.posix.basename(file));
}

/** So many of a file's first bytes tell its kind. */
export const HEAD_BYTES = 512;

export const isSqlite = (head: Buffer): boolean => head.toString('latin1', 0, 16) === 'SQLite format 3\0';
/** The header changes with settings such as the journal mode. The first page follows it, and lists the tables. */
export const SQLITE_HEADER_BYTES = 100;
export const hasTables = (head: Buffer): boolean =>
  head.length >= HEAD_BYTES && (head[SQLITE_HEADER_BYTES] !== 0x0d || head.readUInt16BE(SQLITE_HEADER_BYTES + 3) > 0);
/** A reader leaves the write-ahead log empty, or with this header alone. */
export const WAL_HEADER_BYTES = 32;

/** The settings of tools, logs, and logins that a release ends anyway. */
const NO_RECORDS = /\/(?:\.(?!data\/)[^/]+|logs?|sessions?)(?:\/|$)/i;
/** A list of objects, alone or under the first key, as lowdb writes it. */
const RECORDS = /^\s*(?:\{\s*"[^"]*"\s*:\s*)?\[\s*\{/;
/** By then, a process has written the settings and manifests that it makes again at each start. */
export const START_MS = 2 * 60_000;

export const isJsonName = (file: string): boolean => /\.(?:json|jsonl|ndjson)$/i.test(file);

export const mayBeJsonData = (file: string, head: Buffer): boolean =>
  isJsonName(file) && !NO_RECORDS.test(file) && /^\s*[[{]\s*[^\s\]}]/.test(head.toString('latin1'));

export const startsWithRecords = (head: Buffer): boolean => RECORDS.test(head.toString('latin1'));

/** JPEG, PNG, GIF, TIFF, PDF, RTF, and the old formats of Office. */
const SIGNATURES = ['\xff\xd8\xff', '\x89PNG', 'GIF8', 'II*\0', 'MM\0*', '%PDF-', '{\\rtf', '\xd0\xcf\x11\xe0'];
/** WebP; HEIC, AVIF and MP4; SVG; and the zipped formats of Office and OpenDocument. */
const FORMATS = [
  /^RIFF.{4}WEBP/s,
  /^.{4}ftyp/s,
  /^(?:<\?xml[^>]*>\s*)?<(?:!DOCTYPE )?svg\b/,
  /^PK.{28}(?:\[Content_Types\]|_rels\/|docProps\/|word\/|xl\/|ppt\/|mimetype)/s,
];
/** What such files are called in an image. An icon is often a PNG. */
export const DOCUMENT_NAME =
  /\.(?:jpe?g|png|gif|tiff?|webp|heic|avif|svg|ico|mp4|m4[av]|mov|pdf|ai|rtf|docx?|xlsx?|pptx?|od[tsp]|epub|txt|csv|json)$/i;

/** Plain text has no signature, so it counts only in a folder that is named for uploads. */
export function isDocument(file: string, head: Buffer): boolean {
  const start = head.toString('latin1');
  if (SIGNATURES.some((each) => start.startsWith(each)) || FORMATS.some((each) => each.test(start))) return true;
  const folders = file.split('/').slice(0, -1);
  return start !== '' && /\.(?:txt|csv)$/i.test(file) && folders.some((name) => UPLOAD_FOLDER.test(name));
}

/** A date, an id or a part of a hash. */
const GENERATED_NAME = /\d|^.{1,2}$|^[a-f]{8,}$/;

/** The folder that holds this upload and those like it: `/app/media` for `/app/media/avatars/7/cat.png`. */
export function uploadFolderOf(file: string, workDir: string): string {
  const names = file.split('/').slice(1, -1);
  // The app's own folder may have any name.
  const first = file.startsWith(`${workDir}/`) ? workDir.split('/').length - 1 : 0;
  const named = names.findIndex((name, index) => index >= first && UPLOAD_FOLDER.test(name));
  const last = names.findLastIndex((name, index) => index <= first || !GENERATED_NAME.test(name));
  return `/${names.slice(0, (named >= 0 ? named : last) + 1).join('/')}`;
}

/** Folders that many programs share, such as a home. */
const COMMON_FOLDER = /^\/(?:root|etc|opt|srv|mnt|(?:home|var|usr(?:\/local)?)\/[^/]+)(?=\/)/;

/**
 * The folder by which a file of any other format is named and dismissed. It ends before the first generated name, so that the next such
 * file has the same one. The working directory and a common folder stand only for the files directly in them, and are the `base`.
 */
export function placeOf(file: string, workDir: string): { folder: string; base: string } {
  const common = COMMON_FOLDER.exec(file)?.[0] ?? '';
  const base = isInFolder(workDir, file) && workDir.length > common.length ? workDir : common;
  const names = file.slice(base.length).split('/').slice(1, -1);
  const named = names.findIndex((name) => UPLOAD_FOLDER.test(name)) + 1;
  const generated = names.findIndex((name, index) => index > 0 && GENERATED_NAME.test(name));
  const kept = names.slice(0, Math.min(...[named, generated, names.length].filter((end) => end > 0)));
  return { folder: [base, ...kept].join('/') || '/', base: base || '/' };
}
