import { ClusterError } from '../../../core/model/errors';
import { upload } from '../../../core/apps/upload';
import { quietly, reportStep, type Builder } from './builder';
import { BuildOutput, explainFailure } from './buildOutput';
import type { PackedFolder } from '../../../core/ports/programs';

/** Builds with the node's own Docker. `dockerfile` replaces that of the folder. */
export function buildWithDocker(folder: PackedFolder, dockerfile: string): Builder {
  let output = new BuildOutput();
  return {
    async make({ node, tag }, { signal }, context) {
      output = new BuildOutput();
      const result = await node.exec(['docker', 'build', '--force-rm', '-t', tag, '-'], {
        stdinStream: upload(node, folder, context, dockerfile),
        signal,
        timeoutMs: Infinity,
        onStdout(text) {
          context.write(text);
          if (output.add(text)) reportStep(context, output);
        },
      });
      if (result.exitCode === 0) return;
      context.write(result.stderr);
      if (result.exitCode === null) {
        throw new ClusterError(
          `The build on ${node.endpoint.name} was killed by ${result.signal ?? 'a signal'}: the node may have run out of memory. Try again, or use a smaller base image.`,
          { code: 'buildFailed' },
        );
      }
      throw explainFailure(dockerfile, output.step, `${result.stdout}\n${result.stderr}`);
    },
    async undo({ node }) {
      if (output.layer !== undefined) await quietly(node, ['docker', 'rmi', output.layer]);
    },
  };
}
