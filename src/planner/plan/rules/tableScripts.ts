/** The project's own code that creates tables or inserts rows: its scripts, and what the app does when it starts. */
import path from 'node:path';
import { expandScripts } from '../../../core/deploy/project/facts/manifest';
import { withoutEnvFile } from '../../../core/deploy/project/facts/node';
import { findCreatedTables } from '../../../core/deploy/sql/sqlFile';
import { isSetupName, type TableFiles } from '../../facts/tableFiles';
import type { Command } from '../../../core/deploy/project/frameworks/framework';
import { inFolder, type App } from './app';
import { fitToImage, type Offer } from './commands';
import { expandStart } from './migrations';
import { GO_SETUP_PROGRAM } from '../../recipe/goMigrations';
import { findPythonSetups } from './pythonSetup';
import { findPackage, type Code } from '../../../core/deploy/project/facts/code';
import { findConnections, findConnectionsOf, findWrittenAddresses, FIRST_ARGUMENT } from '../../facts/connections';
import type { Image } from '../../../core/deploy/dockerfile/inImage';
import { isPlainPath } from '../../../core/deploy/project/facts/project';
import { findCalledCode, importsOf, stemOf, withImports, type Sources } from '../../facts/modules';
import type { Caveat } from './caveats';

export interface TableScript extends Offer {
  /** `migrates`: it notes in the database what it has applied. `appliesFiles`: its tables are all in SQL files. */
  readonly kind: 'migrates' | 'creates' | 'appliesFiles' | 'rows';
  /** Its code, or the command of a tool. */
  readonly text: string;
  /** The code of the functions that it calls in other modules. */
  readonly called: string;
}

export const CREATES_FROM_MODELS =
  /\.create_all\b|\b(?:sequelize|db|conn)\s{0,20}\.sync\(|\.AutoMigrate\(|\bsynchronize: true|\.create_tables\(|generate_schemas/;
const READS_SQL = /\.sql["'`]|["'`/]migrations\/?["'`]/;
export const READS_FILES = /read_?(?:file|dir|text)|\bopen(?:_resource)?\(|listdir|glob\(|QueryFile|\.file\(|"embed"/i;
const INSERTS_ROWS = /\binsert\s+into\b|\bsession\.add|\.bulkCreate\(/i;
/** The same with any method by which a library writes rows. */
export const WRITES_ROWS =
  /\binsert\s+into\b|\.(?:\w{0,12}(?:create|insert|upsert|save)(?:Many|_many)?|add|add_all)\(/i;
export const MAY_ERASE = /\b(?:drop\s+(?:table|schema|database)|truncate)\b|\bdrop_?(?:all|db)\b|\bforce: true/i;
/** In the name of the table in which a script notes what it has applied. */
const RECORD = /migration|schema_version/i;
const TOOL =
  /\b(node-pg-migrate|db-migrate|dbmate)\b[^&;]{0,200} up\b|\b(sequelize)(?:-cli)? db:migrate(?!:)|\b(knex)\b[^&;]{0,200} migrate:latest/;
/** Such a script is meant to be called as in `npm run migrate up`. */
const BARE_TOOL = /^(?:node-pg-migrate|db-migrate|dbmate)(?: (?:-j|-m|--migrations-dir|--tsconfig) \S{1,100}){0,4}$/;
const RUNS_FILE = /^(?:npx )?(node|tsx|ts-node|bun|babel-node)\b[^&;|]{0,200}? (?:\.\/)?([\w/.-]+)(?: up)?$/;
/** With these, a tool for migrations takes its address from another place than usual. */
const CHOOSES_DATABASE =
  / (?:-[defu]|--(?:url|database|config|env|knexfile|connection|options)[\w-]{0,20})\b|^\w+=|^(?:dotenv|env-cmd|cross-env)/;
/** These tools take it from a configuration. The others read DATABASE_URL. */
const CONFIGURATIONS: Readonly<Record<string, RegExp>> = {
  'sequelize-cli': /(?:^|\/)config\/(?:config|database)\.(?:c?js|json)$/,
  knex: /(?:^|\/)knexfile\.\w+$/,
};
const CALLS_AT_TOP =
  /^(?:(?:await |void )?[\w.]+(?:\(|$)|\(async|try\b|with |if __name__|if ?\(.{0,200}(?:\.main|argv))/m;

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

export function judge(text: string): TableScript['kind'] | undefined {
  const tables = findCreatedTables(text);
  if (tables.some((table) => RECORD.test(table))) return 'migrates';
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

/** Those of known clients, and any other address in the code. Without a known client, nothing shows where it connects. */
export function connectionsIn(code: string, { allHosts }: App): (string | undefined)[] {
  const known = findConnections(code);
  return known.length === 0 ? [undefined] : [...known, ...findWrittenAddresses(code, allHosts)];
}

/** The environment whose settings a tool for migrations takes in this image. */
export const environmentOf = ({ text }: Image): string =>
  /\bNODE_ENV[= ]"?production/.test(text) ? 'production' : 'development';

function findConnectionsOfTool(tool: string, line: string, { needs }: App, sources: Sources): (string | undefined)[] {
  const given = /--url[= ]"?\$\{?(\w+)/.exec(line)?.[1];
  if (given !== undefined || CHOOSES_DATABASE.test(line)) return [given];
  const configuration = CONFIGURATIONS[tool];
  // node-pg-migrate prefers the files of the package `config`.
  if (configuration === undefined) return findPackage(needs.code, 'config') === undefined ? ['DATABASE_URL'] : [];
  return [...sources].flatMap(([file, text]) => {
    if (!configuration.test(file)) return [];
    const found = findConnectionsOf(environmentOf(needs.image), text);
    return found.length > 0 ? found : [undefined];
  });
}

/** The script of package.json that runs a tool for migrations, or else Sequelize's own command. */
function findTool({ scripts, files, packages }: Code): { name: string; line: string; command: string } | undefined {
  const [ofScript] = Object.entries(scripts).flatMap(([script, written]) => {
    const isBare = BARE_TOOL.test(written);
    const line = isBare ? `${written} up` : written;
    const name = TOOL.exec(line)?.slice(1).join('').replace('sequelize', 'sequelize-cli');
    const isUsable =
      /^[\w:-]+$/.test(script) && isSetupName(script) && !/[&;]|test/.test(script + line.replace('latest', ''));
    return name === undefined || !isUsable ? [] : { name, line, command: `npm run ${script}${isBare ? ' up' : ''}` };
  });
  const hasSequelize = packages.some(({ name }) => name === 'sequelize-cli');
  if (ofScript !== undefined || !hasSequelize || !files.some((file) => /migrations\/\d[^/]*\.c?js$/.test(file)))
    return ofScript;
  const command = 'npx sequelize-cli db:migrate';
  return { name: 'sequelize-cli', line: command, command };
}

/** `ofCluster` are the names of the variables that lead to the app's database in the cluster. */
export function findTableScripts(app: App, sources: Sources, ofCluster: ReadonlySet<string>): TableScript[] {
  const { code, copiedFiles } = app.needs;
  const named = Object.entries(code.scripts).filter(([name]) => /^[\w:-]+$/.test(name) && isSetupName(name));
  function toScript(
    kind: TableScript['kind'],
    text: string,
    command: Command,
    connections: (string | undefined)[],
    called = '',
  ): TableScript {
    const offer = fitToImage(app.needs, command);
    const leadsToCluster = (origin = ''): boolean =>
      origin === FIRST_ARGUMENT ? offer.command.endsWith(' "$DATABASE_URL"') : ofCluster.has(origin);
    // A .env file in the image may override the cluster's variables.
    const isOwn = connections.length > 0 && connections.every(leadsToCluster) && copiedFiles.length === 0;
    const caveats: (Caveat | false | undefined)[] = [
      /["'`]psql\b/.test(text) && { kind: 'callsPsql' },
      offer.caveat,
      !isOwn && { kind: 'mayReachOtherDatabase' },
    ];
    return {
      ...offer,
      source: inFolder(app, offer.source),
      kind,
      text,
      called,
      caveat: caveats.find((each) => typeof each === 'object'),
    };
  }

  const tool = findTool(code);
  const ofTools = (tool === undefined ? [] : [tool]).map(({ name, line, command }) => {
    const connections = findConnectionsOfTool(name, line, app, sources);
    return toScript('migrates', line, { command, files: ['package.json'], tool: { npm: name } }, connections);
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
    if (kind === undefined) return [];
    const loaded = withImports(file, sources);
    return toScript(kind, whole, command, connectionsIn(loaded, app), findCalledCode(whole, loaded));
  });
  const found = [...ofTools, ...ofFiles];
  if (found.some(({ kind, source }) => kind !== 'rows' && !/seed/i.test(source))) return found;

  const ofApp = [...sources].filter(([file]) => !standalone.has(file));
  const [setup] = findPythonSetups(ofApp, expandStart(app), (code) => judge(code) === 'creates');
  if (setup === undefined) return found;
  const { file, text, command } = setup;
  const loaded = withImports(file, sources);
  const call: Command = { command, files: [file], tool: { python: 'python' } };
  return [toScript('creates', text, call, connectionsIn(loaded, app), findCalledCode(text, loaded)), ...found];
}

/** Whether code that migrates writes other rows than those of its record. It may add to a set of the names that it has applied. */
export const writesBesideRecord = (code: string): boolean =>
  WRITES_ROWS.test(
    code.replaceAll(/\binsert\s+into\s+\S+|(?<!session)\.add\(/gi, (write) =>
      RECORD.test(write) || /\$\{|^\./.test(write) ? '' : write,
    ),
  );

/** It applies only what is new, so it can run again. A script of the project does if it creates no table but its record. */
export const isRepeatable = ({ kind, text }: TableScript): boolean =>
  kind === 'migrates' && new Set(findCreatedTables(text)).size <= 1 && !MAY_ERASE.test(text);

/** The source files that a command names, also through the scripts of package.json. */
export function listFilesRunBy(command: string, { needs }: App, sources: Sources): string[] {
  const words = expandScripts(command, needs.code).split(/[^\w./-]+/);
  const named = words.flatMap((word, index) =>
    words[index - 1] === '-m' ? `${word.replaceAll('.', '/')}.py` : (fileOfLine(`node ${word}`, sources) ?? []),
  );
  return named.filter((file) => sources.has(file));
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
