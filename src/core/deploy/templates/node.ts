import path from 'node:path';
import { BUILD_HEAP, PUBLIC_VALUE_LINES } from '../../model/buildValues';
import { expandScripts, packagesOf, readManifest } from '../code/manifest';
import { ENTRIES, findNodeApp } from './nodeApp';
import { listFiles, readCode } from '../code/code';
import { recognize } from '../frameworks/frameworks';
import { checkPlaceholders, orWithoutDatabase, placeholderLines } from './placeholders';
import { misfit, type BuiltSite } from '../code/outputs';
import { isPlain } from '../code/project';
import { findPort, HEADER_BYTES, listenNote, portLines, textOf, type Template } from './project';
import { BUILT_ROOTS } from './site';
import { routesNote, serverLines } from './staticServer';
import { chooseVersion, readPin, unmetVersionNote } from './versions';
import { withCache, leavesPackagesAlone, separateLayers, copyFrom } from './nodeLayers';
import { findManager, planInstallation, installBun, isWorkspace } from './nodePackages';
import { planStart } from './nodeStart';

/** The release with long-term support comes first. */
const VERSIONS = ['24', '22', '26', '20', '18', '16', '25', '23', '21', '19', '17', '14'];

/** The default is for older agents and other builders. */
const HEAP_LINES = [
  "# Node's own heap limit is too low on a small server. The cluster sets this value to what a build may use.",
  `ARG ${BUILD_HEAP}=1536`,
  `ENV NODE_OPTIONS=--max-old-space-size=$${BUILD_HEAP}`,
];

const CALLS_BUN = /\bbunx?[ "]/;

export const node: Template = async (project) => {
  if (!project.names.has('package.json')) return undefined;
  const manifest = await readManifest(project);
  if (manifest === undefined) return misfit('a Node project whose package.json is not valid', 'Correct that file.');
  const start = await findNodeApp(project, manifest);
  if (start === undefined || 'reason' in start) return start;
  // Heroku runs its own script in place of `build`. A server often builds its pages with it.
  const buildScript = ('outputs' in start ? ['build'] : ['heroku-postbuild', 'build']).find(
    (name) => name in manifest.scripts,
  );
  const hasBuild = buildScript !== undefined;

  const pinned = (await readPin(project, 'node'))?.version ?? '';
  const range = manifest.engines['node'] ?? '';
  const fitting = chooseVersion(VERSIONS, `${range} ${pinned}`);
  const version = fitting ?? chooseVersion(VERSIONS, range) ?? '24';
  const versionNotes = fitting === undefined ? [unmetVersionNote('Node', version)] : [];
  const manager = await findManager(project, manifest);
  const code = await readCode(project, await listFiles(project), true);
  const ask = recognize(code);
  // A static site has nothing but its build, so a placeholder would be published.
  const placeholders = 'outputs' in start ? [] : placeholderLines(code, ask);
  const steps = ask('build').map(({ value }) => value);
  const setup = steps.flatMap((step) => step.setup ?? []);
  const fallback = placeholders.length === 0 ? undefined : steps.find((step) => step.withoutDatabase)?.withoutDatabase;
  const { early, late, hooks } = await planInstallation(project, manifest, manager);
  const before = steps.flatMap((step) => step.before ?? []);
  const scripts = [...hooks, ...(hasBuild ? ['pre', '', 'post'].map((prefix) => prefix + buildScript) : [])];
  const buildLine = scripts
    .flatMap((name) => manifest.scripts[name] ?? [])
    .map((each) => expandScripts(each, manifest))
    .join(' && ');
  const setupFor = (commands: string): readonly string[] =>
    manager.name !== 'bun' && CALLS_BUN.test(commands) ? [installBun()] : [];
  const run = withCache(steps.find((step) => step.cache)?.cache, buildLine, manifest);
  const build = [
    `FROM node:${version}-slim AS ${early.length === 0 ? 'build' : 'packages'}`,
    ...setup,
    ...manager.setup,
    ...setupFor(`${buildLine} ${scripts.map((name) => manifest.scripts[name]).join(' ')}`),
    'WORKDIR /app',
    ...HEAP_LINES,
    ...(early.length === 0 ? [] : [...early, '', 'FROM packages AS build']),
    ...placeholders,
    ...late,
    ...before,
    ...(hasBuild
      ? [...PUBLIC_VALUE_LINES, ...orWithoutDatabase(run, `${manager.name} run ${buildScript}`, fallback)]
      : []),
    ...(placeholders.length === 0 ? [] : checkPlaceholders),
  ];
  const ignored = ['.next', '.nuxt', '.output', '.svelte-kit'];
  if ('outputs' in start) {
    const dockerfile = textOf(...build, ...siteLines(start));
    const notes = [
      ...versionNotes,
      start.outputs.includes('.')
        ? 'Unless the build puts an `index.html` into a folder such as `dist`, every file that is sent becomes public.'
        : 'The build produces static files.',
      routesNote(start),
    ];
    return { kind: 'static files built with Node', source: 'package.json', dockerfile, ignored, notes, isStatic: true };
  }

  const { cmd, file } = planStart(start, manifest, code);
  const sources = [file ?? /^(?:node|bun) ([\w./-]+)$/.exec(start.line)?.[1], manifest.main, ...ENTRIES]
    .filter((name) => name !== undefined)
    .map((name) => path.posix.normalize(name));
  const port = findPort(
    [start.line, ...(await Promise.all(sources.filter(isPlain).map((name) => project.read(name))))],
    3000,
  );
  const line = expandScripts(start.line, manifest);
  const hasMigration =
    ask('migration').length > 0 || Object.keys(manifest.scripts).some((name) => name.includes('migrat'));
  const envFile = /--env-file[= ]([\w.][\w./-]*)/.exec(line)?.[1];
  // Any other command may be a tool for development, such as tsx. So may the tool of the migration.
  const prunes =
    file !== undefined && !hasMigration && manager.name === 'npm' && Object.keys(manifest.devDependencies).length > 0;
  const keepsPackages =
    early.length > 0 && !before.some((each) => each.includes('RUN')) && leavesPackagesAlone(buildLine);
  const hasPackages = Object.keys(packagesOf(manifest)).length > 0 || (await isWorkspace(project, manifest));
  const layers = hasPackages
    ? separateLayers(keepsPackages ? 'packages' : 'build', prunes)
    : { stages: [], copies: [copyFrom('build', '/app')] };
  const commands = `${cmd} ${line} ${await project.read('Procfile')}`;
  const dockerfile = textOf(
    ...build,
    envFile !== undefined && `RUN touch ${envFile}`,
    // Next.js leaves these files out of its standalone server.
    hasBuild &&
      line.includes('.next/standalone') &&
      'RUN mkdir -p public && cp -r public .next/standalone/ && cp -r .next/static .next/standalone/.next/',
    ...layers.stages,
    '',
    `FROM node:${version}-slim`,
    ...setup,
    ...(new RegExp(`\\b${manager.name}x?\\b`).test(commands) ? manager.setup : []),
    ...setupFor(commands),
    ...layers.copies,
    'WORKDIR /app',
    'USER node',
    'ENV NODE_ENV=production HOST=0.0.0.0 PATH=/app/node_modules/.bin:$PATH',
    `ENV NODE_OPTIONS=--max-http-header-size=${HEADER_BYTES}`,
    line.includes('.next/standalone') && 'ENV HOSTNAME=0.0.0.0',
    ...steps.flatMap((step) => step.running ?? []),
    ...portLines(port),
    start.script !== undefined &&
      !cmd.includes('"npm"') &&
      '# This is the start script without npm, which would stay in memory. Change both together.',
    cmd,
  );
  const notes = [
    ...versionNotes,
    listenNote(port),
    ...('express' in manifest.dependencies ? ["Express recognizes HTTPS only with `app.set('trust proxy', 1)`."] : []),
  ];
  const entry = hasBuild || !isPlain(sources[0] ?? '') ? undefined : sources[0];
  return { kind: 'Node', source: 'package.json', dockerfile, ignored, notes, entry };
};

function siteLines(site: BuiltSite): string[] {
  const named = site.outputs
    .map((folder) => path.posix.normalize(folder ?? '.'))
    .filter((folder) => isPlain(folder.replace(/^\./, '')));
  const last = site.outputs.includes('.') ? ['.'] : ['dist/*'];
  const folders = [...new Set([...named, 'dist/*/browser', ...BUILT_ROOTS, 'public', ...last])];
  return [
    `RUN for site in ${folders.join(' ')}; do \\`,
    '    if [ -f $site/index.html ] || [ -f $site/200.html ]; then exec cp -r $site /site; fi; \\',
    '  done; echo "The build made no index.html in these folders. Add its output folder to this step."; exit 1',
    '',
    ...serverLines('COPY --from=build /site /www', site),
  ];
}
