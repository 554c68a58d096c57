import { baseOf } from '../bases/base';
import { ClusterError } from '../../../core/model/errors';
import type { Run } from '../../../core/ports/step';
import { buildWithBuildah } from './buildah';
import type { Builder } from './builder';
import { lineFailure, findProblem, parseDockerfile } from '../../../core/deploy/dockerfile/parse';
import type { PackedFolder } from '../../../core/ports/programs';
import { buildWithDocker } from './dockerBuild';
import { readPorts, withPort } from '../../../core/deploy/dockerfile/exposedPorts';
import { NoBuildah } from './installBuildah';
import { checkDockerfile, lowPortWarning } from './oldDocker';

/** What a node is to make an image of. */
export interface Recipe {
  readonly builder: Builder;
  /** As the user has written it. The controller keeps it. */
  readonly dockerfile: string;
  /** The size of the upload. */
  readonly bytes: number;
  readonly warning?: string | undefined;
}

export const hasBuildah = (run: Run): boolean => baseOf(run.journal.data.spec.image).name === 'debian';

/** For Debian nodes. */
export function imageRecipe(image: string, port: number | undefined): Recipe {
  const dockerfile = `FROM ${image}\n`;
  return { builder: buildWithBuildah({ dockerfile, port }), dockerfile, bytes: 0 };
}

export interface FolderSource {
  readonly dockerfile: string;
  readonly port: number | undefined;
  pack(): Promise<PackedFolder>;
}

/** @throws BuildFailure for what the nodes can't build */
export async function folderRecipe(run: Run, source: FolderSource): Promise<Recipe> {
  const { dockerfile, port } = source;
  const problem = findProblem(parseDockerfile(dockerfile));
  if (problem !== undefined) throw lineFailure(problem);
  if (!hasBuildah(run)) await checkDockerfile(run, dockerfile);
  const folder = await source.pack();
  const text = port === undefined ? dockerfile : withPort(dockerfile, port);
  const docker = buildWithDocker(folder, text);
  const facts = { dockerfile, bytes: folder.bytes };
  if (!hasBuildah(run)) return { builder: docker, ...facts, warning: lowPortWarning(text) };
  const buildah = buildWithBuildah({ dockerfile: text, folder, port: readPorts(text).port });
  const builder: Builder = {
    async make(target, running, context) {
      try {
        await buildah.make(target, running, context);
      } catch (error) {
        if (!(error instanceof NoBuildah) || !(await isForOldDocker(running, dockerfile))) throw error;
        context.write(`buildah could not be installed. Building with Docker, which is enough for this Dockerfile.\n`);
        await docker.make(target, running, context);
      }
    },
    undo: (target) => docker.undo(target),
  };
  return { builder, ...facts };
}

async function isForOldDocker(run: Run, dockerfile: string): Promise<boolean> {
  try {
    await checkDockerfile(run, dockerfile);
    return true;
  } catch (error) {
    if (ClusterError.is(error, 'buildFailed')) return false;
    throw error;
  }
}
