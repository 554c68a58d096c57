/** What the files of Heroku, Dokku, Fly, Render and Railway ask for. */
import type { Sign } from './code';
import { parseDocument, textsAt, valuesAt } from './documents';
import type { Project } from './project';
import { noteUnusedKeys, findUnusedKeys } from './unusedKeys';

/** The command that runs before a release, the one that runs once, the health path and the processes. */
const KINDS = ['release', 'once', 'health', 'processes'] as const;
type Kind = (typeof KINDS)[number];

/** Where a file has each kind. */
interface Format extends Partial<Record<Kind, string>> {
  readonly volumes?: readonly string[];
  /** The keys that are read elsewhere, or that only choose that host's own machines and names. Spaces separate them. */
  readonly harmless: string;
}

const RAILWAY: Format = {
  release: 'deploy.preDeployCommand',
  health: 'deploy.healthcheckPath',
  volumes: ['deploy.requiredMountPath'],
  harmless: `build.builder build.watchPatterns deploy.region deploy.runtime deploy.sleepApplication deploy.restartPolicyType deploy.restartPolicyMaxRetries`,
};

const FORMATS: Readonly<Record<string, Format>> = {
  'heroku.yml': { release: 'release.command', processes: 'run.*', harmless: 'release.image' },
  'app.json': {
    release: 'scripts.dokku.predeploy',
    once: 'scripts.postdeploy',
    health: 'healthchecks',
    harmless:
      'addons cron env formation name description keywords logo repository website success_url stack environments',
  },
  'fly.toml': {
    release: 'deploy.release_command',
    health: 'http_service.checks.*.path',
    processes: 'processes.*',
    volumes: ['mounts.destination', 'mounts.*.destination'],
    harmless: `app primary_region console_command vm mounts deploy.strategy http_service.checks http_service.processes http_service.auto_stop_machines http_service.auto_start_machines http_service.min_machines_running`,
  },
  'render.yaml': {
    release: 'services.*.preDeployCommand',
    health: 'services.*.healthCheckPath',
    processes: 'services.*.dockerCommand',
    volumes: ['services.*.disk.mountPath'],
    harmless: `previews services.type services.name services.runtime services.env services.plan services.region services.repo services.branch services.autoDeploy services.disk`,
  },
  'railway.json': RAILWAY,
  'railway.toml': RAILWAY,
};

/** Where these files have commands that run in the app's image. */
export const COMMAND_PLACES = Object.entries(FORMATS).map(([file, { release, once, processes }]) => ({
  file,
  paths: [release, once, processes].filter((path) => path !== undefined),
}));

/** Railway's number of processes, or that of Render's only web service that runs any. */
function findWebCount(document: unknown): { count: number; key: string } | undefined {
  const servers = valuesAt(document, 'services.*').filter((service) => {
    const kinds = ['type', 'runtime', 'env'].flatMap((key) => textsAt(service, key));
    return kinds.includes('web') && !kinds.includes('static');
  });
  const [ofRender] = servers.length === 1 ? valuesAt(servers[0], 'numInstances') : [];
  if (Number.isInteger(ofRender)) return { count: Number(ofRender), key: 'services.numInstances' };
  const [ofRailway] = valuesAt(document, 'deploy.numReplicas');
  return Number.isInteger(ofRailway) ? { count: Number(ofRailway), key: 'deploy.numReplicas' } : undefined;
}

/** The names of the variables that Render asks its user for, or generates. */
const findAskedNames = (document: unknown): string[] =>
  valuesAt(document, 'services.*.envVars.*')
    .filter((each) => valuesAt(each, 'sync').includes(false) || valuesAt(each, 'generateValue').includes(true))
    .flatMap((each) => textsAt(each, 'key'));

/** For each kind of request, the files that make it. `sign` is empty unless the file has exactly one text for it. */
export async function readOtherHosts(project: Pick<Project, 'read'>) {
  const found: Record<Kind | 'volumes', Sign[]> = { release: [], once: [], health: [], processes: [], volumes: [] };
  const leftOut: { text: string; source: string }[] = [];
  const webCounts: { count: number; source: string }[] = [];
  const askedNames: string[] = [];
  for (const [source, format] of Object.entries(FORMATS)) {
    const content = await project.read(source);
    const document = parseDocument(source, content);
    const { volumes = [], harmless } = format;
    const used = [...volumes];
    for (const kind of KINDS) {
      const place = format[kind] ?? '';
      const [text = '', ...more] = textsAt(document, place);
      const sign = more.length === 0 ? text.trim() : '';
      const hasWorker = kind === 'processes' && textsAt(document, 'services.*.type').includes('worker');
      if (valuesAt(document, place).length > 0 || hasWorker) found[kind].push({ sign, source });
      // The plan takes a command or a path only if it is one line. The other two kinds have notes of their own.
      if (/^.+$/.test(sign) || kind === 'once' || kind === 'processes') used.push(place);
    }
    found.volumes.push(...volumes.flatMap((place) => textsAt(document, place)).map((sign) => ({ sign, source })));
    askedNames.push(...findAskedNames(document));
    const web = findWebCount(document);
    if (web !== undefined) {
      webCounts.push({ count: web.count, source });
      used.push(web.key);
    }
    const known = [...used.map((place) => place.replaceAll('.*', '')), ...harmless.split(' ')];
    leftOut.push(...noteUnusedKeys(findUnusedKeys(document, known), source));
    // `readAppJson` gives the cause for that file.
    if (document === undefined && content.trim() !== '' && source !== 'app.json')
      leftOut.push({ text: 'This file, which is not valid or is too large', source });
  }
  return { ...found, webCounts, askedNames, leftOut };
}
