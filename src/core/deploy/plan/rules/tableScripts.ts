/** The project's own code that creates tables or inserts rows: its scripts, and what the app does when it starts. */
import path from 'node:path';
import { expandScripts } from '../../facts/manifest';
import { withoutEnvFile } from '../../facts/node';
import { findCreatedTables } from '../../facts/sqlFile';
import { isSetupName, type TableFiles } from '../../facts/tableFiles';
import type { Command } from '../../frameworks/framework';
import { inFolder, type App } from './app';
import { fitToImage, type Offer } from './commands';
import { expandStart } from './migrations';
import type { Doubt } from './findings';
import { GO_SETUP_PROGRAM } from '../../recipe/goMigrations';
import { findPythonSetups } from './pythonSetup';
import type { Code } from '../../facts/code';
import { isPlainPath } from '../../facts/project';

export interface TableScript extends Offer {
  /** `migrates`: it notes in the database what it has applied. `appliesFiles`: its tables are all in SQL files. */
  readonly kind: 'migrates' | 'creates' | 'appliesFiles' | 'rows';
  /** Its code, or the command of a tool. */
  readonly text: string;
}

/** By their paths in the app's folder. */
type Sources = ReadonlyMap<string, string>;

export const CREATES_FROM_MODELS =
  /\.create_all\b|\b(?:sequelize|db|conn)\s{0,20}\.sync\(|\.AutoMigrate\(|\bsynchronize: true|\.create_tables\(|generate_schemas/;
const READS_SQL = /\.sql["'`]|["'`/]migrations\/?["'`]/;
export const READS_FILES = /read_?(?:file|dir|text)|\bopen(?:_resource)?\(|listdir|glob\(|QueryFile|\.file\(|"embed"/i;
export const INSERTS_ROWS = /\binsert\s+into\b|\bsession\.add|\.bulkCreate\(/i;
const MAY_ERASE = /\b(?:drop\s+(?:table|schema|database)|truncate)\b|\bdrop_?(?:all|db)\b|\bforce: true/i;
const TOOL =
  /\b(node-pg-migrate|db-migrate|dbmate)\b[^&;]{0,200} up\b|\b(sequelize)(?:-cli)? db:migrate(?!:)|\b(knex)\b[^&;]{0,200} migrate:latest/;
const RUNS_FILE = /^(?:npx )?(node|tsx|ts-node|bun|babel-node)\b[^&;|]{0,200}? (?:\.\/)?([\w/.-]+)(?: up)?$/;
/** The database that was found empty is not the one that such a script would change. A build's placeholder ends in `.invalid`. */
const NAMES_SERVER = [
  /postgres[\w+]{0,20}:\/\/(?:[^\s"'`@]{1,200}@)?(?!127\.)[\w-]{1,63}\.(?!invalid)\w/,
  /host["']?\s{0,3}(?:[:=]|\|\||,)\s{0,3}["'](?!127\.|0\.0\.|smtp)[\w-]{1,63}\.\w/i,
  /["'](?:\w{1,20}=[^\s"']{1,100} ){0,5}host=(?!127\.)[\w-]{1,63}\.\w/,
];
const ABOUT_DATABASE = /\b(?:Pool|Client|Sequelize)\(|psycopg|asyncpg|postgres|database|\bdb_?(?:name|host)/i;
const CALLS_AT_TOP =
  /^(?:(?:await |void )?[\w.]+(?:\(|$)|\(async|try\b|with |if __name__|if ?\(.{0,200}(?:\.main|argv))/m;

const stemOf = (file: string): string => path.posix.parse(file).name;

export function sourcesOf(app: App, { sources }: TableFiles): Sources {
  const { files, texts } = app.needs.code;
  const own = new Map([...texts].filter(([file]) => /\.(?:py|go|[cm]?[jt]s)$/.test(file)));
  for (const file of files) {
    const text = sources.get(inFolder(app, file));
    if (text !== undefined) own.set(file, text);
  }
  return own;
}

/** The folder of the workspace's other member that has this file. Empty for a file of the app itself. */
function siblingOf(file: string, { files }: Code): string {
  const folders = files.flatMap((each) => /^(\.\.\/.*)package\.json$/.exec(each)?.[1] ?? []);
  return folders.find((folder) => file.startsWith(folder)) ?? '';
}

/** The last parts of the names of the modules that a file imports. */
function importsOf(file: string, text: string): string[] {
  if (file.endsWith('.py')) {
    const lines = text.match(/^[ \t]{0,40}(?:from \S+ import|import) .*/gm) ?? [];
    return lines.flatMap((line) => line.replace(/(?<=from \w\S{0,200}) import .*/, '').split(/\W+/));
  }
  const found = text.matchAll(/\b(?:from|import|require)[ (]{0,3}["']([.@~#][^"'\n]{0,200})["']/g);
  return [...found].map(([, name = '']) => path.posix.basename(name).replace(/\.[cm]?[jt]s$/, ''));
}

/** The files that only run if a person starts them. */
export function listStandalone(app: App, sources: Sources): string[] {
  const started = new Set(expandStart(app).split(/[^\w-]+/));
  const isNamed = (file: string): boolean =>
    file.endsWith('.go')
      ? GO_SETUP_PROGRAM.test(file)
      : isSetupName(stemOf(file)) || /(?:^|\/)(?:scripts|migrations)\//.test(file);
  const standalone = new Set([...sources.keys()].filter((file) => isNamed(file) && !started.has(stemOf(file))));
  const loaded = [...sources.keys()].filter((file) => !standalone.has(file));
  for (const file of loaded) {
    const imports = new Set(importsOf(file, sources.get(file) ?? ''));
    for (const other of standalone) if (imports.has(stemOf(other)) && standalone.delete(other)) loaded.push(other);
  }
  return [...standalone];
}

function judge(text: string): TableScript['kind'] | undefined {
  const tables = findCreatedTables(text);
  if (tables.some((table) => /migration|schema_version/.test(table))) return 'migrates';
  if (tables.length > 0 || CREATES_FROM_MODELS.test(text)) return 'creates';
  if (READS_SQL.test(text) && READS_FILES.test(text)) return 'appliesFiles';
  return INSERTS_ROWS.test(text) ? 'rows' : undefined;
}

/** The source file that a line of package.json runs, also if it names the compiled one. */
function fileOfLine(line: string, sources: Sources): string | undefined {
  const given = RUNS_FILE.exec(withoutEnvFile(line))?.[2];
  if (given === undefined) return undefined;
  const compiled = ['src/', ''].map((folder) => given.replace(/^(?:dist|build)\/(.*)js$/, `${folder}$1ts`));
  return [given, `${given}.js`, ...compiled].find((file) => sources.has(file));
}

function commandFor(file: string, text: string, line: string | undefined): Command {
  const files = [file] as const;
  if (file.endsWith('.py')) {
    const isModule = /^from \./m.test(text);
    const target = isModule ? `-m ${file.slice(0, -3).replaceAll('/', '.')}` : file;
    return {
      command: `${target.includes('/') ? 'PYTHONPATH=. ' : ''}python ${target}`,
      files,
      tool: { python: 'python' },
    };
  }
  const takesAddress = /(?:connectionString|url|uri)\w{0,20}\s{0,9}[:=][^;]{0,80}\b(?:argv\[2\]|args\[0\])/i.test(text);
  const given = withoutEnvFile(line ?? `${file.endsWith('ts') ? 'tsx' : 'node'} ${file}`).replace(/^npx /, '');
  const command = takesAddress ? `${given} "$DATABASE_URL"` : given;
  const [, runner = 'node', target = ''] = RUNS_FILE.exec(given) ?? [];
  if (runner === 'node' || runner === 'bun') return { command, files, isBuilt: !file.startsWith(target) };
  return { command: `npx ${command}`, files, tool: { npm: runner } };
}

function doubtDatabase({ needs }: App, sources: Sources, text: string): Doubt | undefined {
  const texts = new Map(sources)
    .set('package.json', Object.values(needs.code.scripts).join('\n'))
    .set('the Dockerfile', needs.image.text);
  const namesServer = (each: string): boolean =>
    ABOUT_DATABASE.test(each) && NAMES_SERVER.some((form) => form.test(each));
  const [naming] = [...texts].find(([, each]) => namesServer(each)) ?? [];
  const file = naming ?? needs.copiedFiles[0];
  if (file !== undefined) return { kind: 'mayNameOtherDatabase', file };
  return /["'`]psql\b/.test(text) ? { kind: 'callsPsql' } : undefined;
}

export function findTableScripts(app: App, sources: Sources): TableScript[] {
  const { code } = app.needs;
  const named = Object.entries(code.scripts).filter(([name]) => /^[\w:-]+$/.test(name) && isSetupName(name));
  const toScript = (kind: TableScript['kind'], text: string, command: Command): TableScript => {
    const offer = fitToImage(app.needs, command);
    const doubt = doubtDatabase(app, sources, text) ?? offer.doubt;
    return { ...offer, source: inFolder(app, offer.source), kind, text, doubt };
  };

  const ofTools = named.flatMap(([name, line]) => {
    const tool = TOOL.exec(line)?.slice(1).join('').replace('sequelize', 'sequelize-cli');
    if (tool === undefined || /[&;]|test/.test(name + line.replace('latest', ''))) return [];
    return toScript('migrates', line, { command: `npm run ${name}`, files: ['package.json'], tool: { npm: tool } });
  });
  const lines = new Map(named.toReversed().map(([, line]) => [fileOfLine(line, sources), line]));
  const standalone = new Set(listStandalone(app, sources));
  const ofFiles = [...sources].flatMap(([file, text]) => {
    const isRunByHand = standalone.has(file) && isSetupName(stemOf(file)) && CALLS_AT_TOP.test(text);
    const isScript = isPlainPath(file) && !file.endsWith('.go') && (lines.has(file) || isRunByHand);
    if (!isScript) return [];
    const imports = importsOf(file, text);
    const imported = [...standalone].filter((other) => other !== file && imports.includes(stemOf(other)));
    const whole = [text, ...imported.map((other) => sources.get(other))].join('\n');
    const kind = judge(whole);
    const root = siblingOf(file, code);
    const command = { ...commandFor(file.slice(root.length), text, root === '' ? lines.get(file) : undefined), root };
    return kind === undefined ? [] : toScript(kind, whole, command);
  });
  const found = [...ofTools.slice(0, 1), ...ofFiles];
  if (found.some(({ kind, source }) => kind !== 'rows' && !/seed/i.test(source))) return found;

  const ofApp = [...sources].filter(([file]) => !standalone.has(file));
  const [setup] = findPythonSetups(ofApp, expandStart(app), (code) => judge(code) === 'creates');
  if (setup === undefined) return found;
  const { file, text, command } = setup;
  return [toScript('creates', text, { command, files: [file], tool: { python: 'python' } }), ...found];
}

/** Whether a command, the files that it runs, or the SQL that those read may erase data. */
export function mayErase(app: App, files: TableFiles, command: string): boolean {
  const sources = sourcesOf(app, files);
  const line = expandScripts(command, app.needs.code);
  const run = line.split(/&&|;/).map((step) => sources.get(fileOfLine(step.trim(), sources) ?? '') ?? '');
  const text = [line, ...run].join('\n');
  const readsAll = judge(text) === 'appliesFiles' && /readdir/i.test(text);
  const read = files.sql.filter(
    ({ name, kind }) => text.includes(path.posix.basename(name)) || (readsAll && kind !== 'unfit'),
  );
  return [text, ...read.map((file) => file.text)].some((each) => MAY_ERASE.test(each));
}
