/** Packs a commit that is checked out, as the editor packs a folder. */
import path from 'node:path';
import { folderReader } from '../../adapters/folder/folderReader';
import { readPorts } from '../../core/deploy/dockerfile/exposedPorts';
import { withStage } from '../../core/deploy/dockerfile/stages';
import { packFolder } from '../../core/deploy/pack/packFolder';
import type { Origin } from '../../core/model/deploys/origin';
import { refuseMissingFiles } from './checkOut';
import { findBuild, type Commit } from './findBuild';

export interface CheckedOut extends Commit {
  /** Their paths. The commit lacks their files. */
  readonly submodules: readonly string[];
}

export type PackedCommit = Awaited<ReturnType<typeof packCommit>>;

/** `build` is undefined for an app that was never built from a folder. @throws AgentError invalidInput */
export async function packCommit(checkedOut: CheckedOut, build: Origin | undefined, warn: (text: string) => void) {
  const { files, submodules } = checkedOut;
  const { folder, name, text, top, origin, isSubtree } = await findBuild(checkedOut, build);
  const place = path.relative(files, folder);
  const folders = name === 'Dockerfile' ? folderReader : folderReader.withDockerfile(name);
  const { stage } = origin;
  const dockerfile = withStage(text, stage);
  // The warnings about missing files advise what helps in a folder, but not in a push. The refusal replaces them.
  const warnings: string[] = [];
  const { signal } = new AbortController();
  const beside = name.slice(0, name.lastIndexOf('/') + 1);
  const prepared = await packFolder(folders, { folder, dockerfile, place: beside }, signal, (each) =>
    warnings.push(each),
  );
  await refuseMissingFiles(
    folder,
    prepared.packed.names,
    submodules.map((each) => path.posix.relative(place, each)),
  );
  for (const warning of warnings) warn(warning);
  const { exposed } = readPorts(dockerfile, true);
  return {
    ...prepared,
    exposed,
    top,
    origin,
    isSubtree,
    folder,
    folders,
    open: () => prepared.packed.open(stage && dockerfile),
  };
}
