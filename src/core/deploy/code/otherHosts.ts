/** What the files of Heroku, Dokku, Fly, Render and Railway ask for. */
import type { Sign } from './code';
import { parseDocument, textsAt, valuesAt } from './documents';
import type { Project } from './project';

const RAILWAY = { release: 'deploy.preDeployCommand', health: 'deploy.healthcheckPath' };

/** Where each file has the command that runs before a release, the one that runs once, the health path and the processes. */
const PLACES: Readonly<Record<string, Partial<Record<'release' | 'once' | 'health' | 'processes', string>>>> = {
  'heroku.yml': { release: 'release.command', processes: 'run.*' },
  'app.json': { release: 'scripts.dokku.predeploy', once: 'scripts.postdeploy', health: 'healthchecks' },
  'fly.toml': { release: 'deploy.release_command', health: 'http_service.checks.*.path', processes: 'processes.*' },
  'render.yaml': {
    release: 'services.*.preDeployCommand',
    health: 'services.*.healthCheckPath',
    processes: 'services.*.dockerCommand',
  },
  'railway.json': RAILWAY,
  'railway.toml': RAILWAY,
};

/** For each kind of request, the files that make it. `sign` is empty unless the file has exactly one text for it. */
export async function readOtherHosts(project: Pick<Project, 'read'>) {
  const found: Record<'release' | 'once' | 'health' | 'processes', Sign[]> = {
    release: [],
    once: [],
    health: [],
    processes: [],
  };
  for (const [source, places] of Object.entries(PLACES)) {
    const document = parseDocument(source, (await project.read(source)).replace(/^\uFEFF/, ''));
    for (const kind of ['release', 'once', 'health', 'processes'] as const) {
      const place = places[kind] ?? '';
      const [text = '', ...more] = textsAt(document, place);
      const hasWorker = kind === 'processes' && textsAt(document, 'services.*.type').includes('worker');
      if (valuesAt(document, place).length > 0 || hasWorker)
        found[kind].push({ sign: more.length === 0 ? text.trim() : '', source });
    }
  }
  return found;
}
