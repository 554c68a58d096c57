/** Packs a folder for a build on Deis V1, without the files that git ignores and that would leak. */
import { parseDockerfile } from '../../../core/deploy/dockerfile/parse';
import { keepVariablesOfImage, type BuildWithoutFiles } from '../../../core/deploy/env/variablesOfImage';
import { openProject } from '../../../core/deploy/project/facts/project';
import { findLostPassword } from '../../../core/deploy/pack/generatedSite';
import { withoutIgnoredFiles } from '../../../core/deploy/pack/ignoredFiles';
import { refuse } from '../../../core/model/apps/appRules';
import type { Deploy } from '../../../core/ports/apps';
import type { PackedFolder } from '../../../core/ports/programs';
import type { Run } from '../../../core/ports/step';
import { configKeyProblem, configValueProblem } from '../apps/appRules';
import { changeConfig } from '../apps/changeConfig';
import { withController } from '../apps/withController';

/** The controller does not record which files an image was built with, so only the workspace remembers that this is settled. */
async function storeVariablesOfImage(run: Run, deploy: Deploy, build: BuildWithoutFiles): Promise<void> {
  const { app, context } = deploy;
  const { releaseWithoutEnvFiles = Infinity } = context;
  if (build.envFiles.length === 0) return;
  const running = await withController(run, async (controller) => {
    const images = (await controller.listApps()).some(({ id }) => id === app) ? await controller.listBuilds(app) : [];
    const newest = Math.max(...images.flatMap(({ releases }) => releases));
    // A rollback runs an earlier image under a new number.
    const current = images.find(({ releases }) => releases.includes(newest));
    const isEarlier = current?.releases.some((version) => version < releaseWithoutEnvFiles) === true;
    return isEarlier ? await controller.getConfig(app) : undefined;
  });
  if (running === undefined) return;
  const rules = { configKeyProblem, configValueProblem };
  const values = await keepVariablesOfImage(deploy, rules, build, Object.keys(running), (text) =>
    context.write(`Warning: ${text}\n`),
  );
  if (Object.keys(values).length === 0) return;
  const change = changeConfig(app, values);
  await withController(run, (controller) => change(controller, run));
}

/** `dockerfile` is its text. @throws ClusterError invalidInput */
export async function packSource(
  run: Run,
  deploy: Deploy,
  { folder, dockerfile }: Omit<BuildWithoutFiles, 'envFiles'>,
): Promise<PackedFolder> {
  const { folders, context } = deploy;
  const instructions = parseDockerfile(dockerfile);
  const whole = { packed: await folders.pack(folder, run.signal), instructions, getsArguments: false };
  const { packed, envFiles, notes } = await withoutIgnoredFiles(deploy, folder, whole, run.signal);
  const project = await openProject(folders, folder);
  const files = packed.names.filter((name) => !packed.isFolder(name));
  refuse(await findLostPassword((file) => project.read(file), instructions, files));
  for (const note of notes) context.write(`${note}\n`);
  await storeVariablesOfImage(run, deploy, { folder, dockerfile, envFiles });
  return packed;
}
