import { parseProcfile } from '../../core/parse/procfile';
import { parseDocument, textsAt } from '../../core/deploy/project/facts/documents';
import { COMMAND_PLACES } from '../../core/deploy/project/facts/otherHosts';
import type { Project } from '../../core/deploy/project/facts/project';

export const COMPOSE_FILE = /^(?:docker-)?compose\b.*\.ya?ml$/;
const MAX_COMPOSE_FILES = 10;

/** The commands other than the Procfile's `web` that the folder's files declare: workers, release commands and jobs. */
export async function readCommands(project: Project): Promise<string[]> {
  const composeFiles = [...project.names].filter((name) => COMPOSE_FILE.test(name)).slice(0, MAX_COMPOSE_FILES);
  const places = [
    ...COMMAND_PLACES,
    { file: 'app.json', paths: ['cron.*.command'] },
    ...composeFiles.map((file) => ({ file, paths: ['services.*.command', 'services.*.entrypoint'] })),
  ];
  const commands = [...parseProcfile(await project.read('Procfile'))].flatMap(([type, line]) =>
    type === 'web' ? [] : line,
  );
  for (const { file, paths } of places.filter((place) => project.names.has(place.file))) {
    const document = parseDocument(file, await project.read(file));
    commands.push(...paths.map((path) => textsAt(document, path).join(' ')));
  }
  return commands.filter((line) => line !== '');
}
