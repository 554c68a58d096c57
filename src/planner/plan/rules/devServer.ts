/** Static pages whose own Dockerfile or service starts a development server are built from another Dockerfile. */
import { isDevServer } from '../../recipe/commands';
import { NO_CONTENTS } from '../read/contents';
import type { Alternative } from '../read/contexts';
import type { Build } from './builds';
import type { Candidate } from './candidates';
import { expandStart } from './migrations';
import { toPart, type Part } from './parts';
import { findProcesses } from './processes';
import { findTeam } from './services';
import { draftSecondDockerfile } from '../../templates/draftDockerfiles';

function buildFrom(other: Alternative, { folder, place, contents }: Build): Build | undefined {
  const { sentEnvFiles, serverFiles } = 'text' in other ? other.contents : NO_CONTENTS;
  const common = { folder, place, contents: { ...contents, sentEnvFiles, serverFiles } };
  if ('text' in other) return { ...common, dockerfile: other.name, text: other.text, drafts: [] };
  const draft = draftSecondDockerfile(other.project, other.ignored);
  return draft && { ...common, dockerfile: undefined, text: draft.dockerfile, drafts: [draft] };
}

export function withoutDevServer({ part, folder }: Candidate): Part {
  const { build: own, services, needs } = part;
  if (folder?.alternative === undefined || own?.place !== folder.context.place) return part;
  const processes = findProcesses(part, findTeam(part, services, true));
  // Another process or a Procfile's command would need the tools of the user's image.
  const isOnlyServer = services.length <= 1 && needs.procfile.size === 0;
  if (!isOnlyServer || !isDevServer(expandStart({ needs, processes }))) return part;
  const build = buildFrom(folder.alternative, own);
  if (build === undefined) return part;
  return toPart({ ...part, build, services: services.map((each) => ({ ...each, entrypoint: undefined })) });
}
