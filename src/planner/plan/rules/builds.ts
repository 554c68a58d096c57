/** Which Dockerfile and which stage of a folder are built. */
import { parseDockerfile } from '../../../core/deploy/dockerfile/parse';
import { openImage } from '../../../core/deploy/dockerfile/inImage';
import { findStage, hasStage, readStages, withStage } from '../../../core/deploy/dockerfile/stages';
import { draftsOf, explainNoDraft } from '../../templates/drafts';
import type { Contents } from '../read/contents';
import { isNamedForDevelopment, type Context, type Dockerfile } from '../read/contexts';
import type { Service } from '../read/service';
import type { NewFiles } from '../../../core/deploy/drafts/writeDraft';

export interface Build extends Pick<Context, 'folder' | 'place'> {
  /** Absent: it has to be written. */
  readonly dockerfile: string | undefined;
  /** The stage that is built, if the Compose file names one. */
  readonly stage?: string;
  /** With that stage as its last. */
  readonly text: string;
  readonly drafts: readonly NewFiles[];
  /** There is neither a Dockerfile nor a draft. Without an explanation, nothing in the folder was recognized. */
  readonly problem?: { readonly explanation: string | undefined };
  readonly contents: Contents;
}

const SOURCE = /\.(?:py|[cm]?[jt]sx?|vue|svelte|html|go|rb|php|exs?|rs|java|kt|cs)$/;
/** Installing the packages may need these. */
const OF_A_TOOL = /\.config\.\w+$|^(?:prisma|scripts)\/|^(?:setup\.py|mix\.exs)$/;
const MAX_SOURCES = 100;

const fromDockerfile = ({ folder, place }: Context, { name, text, contents }: Dockerfile): Build => ({
  folder,
  place,
  dockerfile: name,
  text,
  drafts: [],
  contents,
});

/** A Dockerfile for production comes first, then one that can be written, and last one for development. */
export function chooseBuild(context: Context): Build {
  if (context.dockerfile !== undefined) return fromDockerfile(context, context.dockerfile);
  const { folder, place, project, subfolders, contents, forDevelopment } = context;
  const drafts = draftsOf(project);
  const drafted = { folder, place, dockerfile: undefined, text: drafts[0]?.dockerfile ?? '', drafts, contents };
  if (drafts.length > 0) return drafted;
  if (forDevelopment !== undefined) return fromDockerfile(context, forDevelopment);
  return { ...drafted, problem: { explanation: explainNoDraft(project, subfolders) } };
}

/** Such a stage has only the packages, and gets its code from a mount, which nodes don't have. The last stage has the code. */
function reliesOnMount({ text, contents }: Build, target: string, { volumes }: Service): boolean {
  if (!volumes.some(({ from }) => /^\.(?:$|\/)/.test(from)) || !hasStage(text, target)) return false;
  // Only a copy of the whole folder has the Dockerfile.
  const files = ['Dockerfile', ...contents.code.files.filter((file) => SOURCE.test(file) && !OF_A_TOOL.test(file))];
  const isBuiltFromCode = (dockerfile: string): boolean =>
    files.slice(0, MAX_SOURCES).some(openImage(dockerfile).isBuiltFrom);
  return !isBuiltFromCode(withStage(text, target)) && isBuiltFromCode(text);
}

/** A stage for development gives way to one for production, or to the last. */
export function withTarget(build: Build, services: readonly Service[]): Build {
  const service = services.find(({ ports }) => ports.length > 0) ?? services[0];
  if (service?.build === undefined || service.build.dockerfile !== build.dockerfile) return build;
  const { target } = service.build;
  const isForDevelopment = isNamedForDevelopment(target) || reliesOnMount(build, target, service);
  const stages = readStages(parseDockerfile(build.text));
  const stage = (isForDevelopment ? ['production', 'prod'] : [target]).find(
    (name) => /^[\w.-]+$/.test(name) && findStage(stages, name),
  );
  return stage === undefined ? build : { ...build, stage, text: withStage(build.text, stage) };
}

export const describeUnbuilt = ({ place, problem }: Build): string =>
  `${place || 'The folder'} has no Dockerfile, and none can be written for it. ${problem?.explanation ?? 'No app was found in it.'}`;
