import type { Readable } from 'node:stream';
import { ClusterError } from '../../../core/model/errors';
import { runCommand } from '../../../core/ssh/command';
import { createLineReader, splitLines } from '../../../core/parse/lines';
import { excerpt } from '../../../core/parse/reply';
import type { Run } from '../../../core/ports/step';
import type { ExecResult, NodeConnection } from '../../../core/ports/nodeConnection';
import script from './buildah.sh';
import { BuildahOutput, explainPull, isLog, isPullLimit } from './buildahOutput';
import { upload } from '../../../core/apps/upload';
import { quietly, reportStep, type Builder, type BuildTarget } from './builder';
import { BuildFailure, parseDockerfile } from '../../../core/deploy/dockerfile/parse';
import type { DeployContext } from '../../../core/ports/apps';
import type { PackedFolder } from '../../../core/ports/programs';
import { guardDisk } from './diskGuard';
import { forBuildah, type Rewritten } from './forBuildah';
import { installBuildah } from './installBuildah';
import { neededImages, readStages, type NeededImage } from '../../../core/deploy/dockerfile/stages';
import { systemctl } from '../../../core/ssh/systemctl';

/** One build at a time on a node: it has little memory, and cleaning up would hit the other build. */
const LOCK = '/run/deis-build.lock';
/** The disk may hold gigabytes of small files. */
const PRUNING_MS = 5 * 60_000;

export interface BuildahSource {
  readonly dockerfile: string;
  /** Absent: an image by name. The Dockerfile is its FROM, and the registry is always asked. */
  readonly folder?: PackedFolder;
  /** The only port of the image. Absent: it keeps those that it has. */
  readonly port?: number | undefined;
}

/** Builds with Debian's buildah, and loads the image into the node's Docker. @throws BuildFailure */
export function buildWithBuildah(source: BuildahSource): Builder {
  const rewritten = forBuildah(source.dockerfile, source.folder?.names ?? []);
  return {
    async make(target, run, context) {
      const { node, id } = target;
      await installBuildah(node, run.signal, context);
      // Debian clears it in time if the connection is lost.
      const folder = `/var/tmp/deis-build-${id}`;
      let isDiskFull = false;
      try {
        await runCommand(node, ['sudo', 'mkdir', '-p', `${folder}/context`], { signal: run.signal });
        await runCommand(node, ['sudo', 'tee', `${folder}/buildah.sh`], { stdin: script, signal: run.signal });
        await runCommand(node, ['sudo', 'tee', `${folder}/Dockerfile`], { stdin: rewritten.text, signal: run.signal });
        await new Build(target, folder, run, context).make(source, rewritten);
      } catch (error) {
        isDiskFull = ClusterError.is(error, 'diskTooSmall');
        throw error;
      } finally {
        const clean = ['flock', '-n', LOCK, 'bash', `${folder}/buildah.sh`, 'clean', isDiskFull ? 'all' : 'surplus'];
        await quietly(node, gently(`deis-build-${id}-clean`, clean), PRUNING_MS);
        await quietly(node, ['sudo', 'rm', '-rf', folder], PRUNING_MS);
      }
    },
    undo: () => Promise.resolve(),
  };
}

/**
 * Runs a command so that etcd and Ceph go first: it gets a tenth of their share of the processor, the disk when it is idle, and is
 * killed first when memory runs out. The kernel has no memory controller for cgroup v1, so its memory can't be limited. The scope is
 * at the top, beside Docker's containers and the system's services, because shares count among siblings only.
 */
const gently = (scope: string, command: readonly string[]): string[] => [
  'sudo',
  'systemd-run',
  '--quiet',
  '--collect',
  '--scope',
  `--unit=${scope}`,
  '--slice=-.slice',
  '-p',
  'CPUWeight=10',
  '-p',
  'TimeoutStopSec=5',
  'nice',
  '-n',
  '19',
  'ionice',
  '-c',
  '3',
  'choom',
  '-n',
  '1000',
  '--',
  ...command,
];

interface Streams {
  readonly stdinStream?: Readable;
  readonly onStdout?: (text: string) => void;
  readonly signal?: AbortSignal;
}

class Build {
  readonly #node: NodeConnection;
  #commands = 0;

  constructor(
    private readonly target: BuildTarget,
    private readonly folder: string,
    private readonly run: Run,
    private readonly context: DeployContext,
  ) {
    this.#node = target.node;
  }

  async make({ dockerfile, folder, port }: BuildahSource, { steps }: Rewritten): Promise<void> {
    const { context } = this;
    for (const image of neededImages(readStages(parseDockerfile(dockerfile)))) {
      await this.#pull(folder === undefined ? { name: image.name } : image);
    }
    if (folder !== undefined) {
      const tar = ['tar', '-x', '-f', '-', '-C', `${this.folder}/context`];
      const result = await this.#run(tar, { stdinStream: upload(this.#node, folder, context) });
      if (result.exitCode !== 0) {
        const reason = excerpt(splitLines(result.stderr)[0] ?? '', 200);
        throw new BuildFailure(`The upload to ${this.#node.endpoint.name} failed: ${reason}.`);
      }
    }
    const output = new BuildahOutput(folder === undefined ? [] : steps);
    const { exitCode, stdout, stderr } = await this.#runScript(
      ['build', this.target.tag, String(port ?? ''), ...(folder?.ignored ?? [])],
      {
        onStdout(printed) {
          context.write(printed);
          if (!output.add(printed)) return;
          if (output.isBuilt) context.report('Handing the image to Docker', 0.58);
          else reportStep(context, output);
        },
      },
    );
    context.write(stderr);
    if (exitCode !== 0) throw output.explain(`${stdout}\n${stderr}`, exitCode);
  }

  /** Before the upload, so that a refusal comes at once and with its cause. */
  async #pull(image: NeededImage): Promise<void> {
    const title = `Pulling ${image.name}`;
    const limit = new AbortController();
    const lines = createLineReader();
    const onStdout = (text: string): void => {
      for (const line of lines.push(text)) {
        if (!isLog(line)) this.context.write(`${line}\n`);
        else if (isPullLimit(line)) limit.abort(line);
      }
    };
    const policy = image.line === undefined ? 'always' : 'missing';
    const signal = AbortSignal.any([this.run.signal, limit.signal]);
    try {
      const { exitCode, stdout, stderr } = await this.#runScript(
        ['pull', policy, image.name],
        { onStdout, signal },
        title,
      );
      if (exitCode !== 0) throw explainPull(image, `${stdout}\n${stderr}`);
    } catch (error) {
      throw limit.signal.aborted ? explainPull(image, String(limit.signal.reason)) : error;
    }
  }

  async #runScript(args: readonly string[], streams: Streams, title = 'Building'): Promise<ExecResult> {
    const fraction = args[0] === 'pull' ? 0.08 : 0.3;
    const isFree =
      (await this.#node.exec(['sudo', 'flock', '-n', LOCK, 'true'], { signal: this.run.signal })).exitCode === 0;
    this.context.report(isFree ? title : `Waiting for another build on ${this.#node.endpoint.name}`, fraction);
    const command = ['flock', LOCK, 'bash', `${this.folder}/buildah.sh`, ...args];
    const run = { ...this.run, signal: streams.signal ?? this.run.signal };
    return await guardDisk(this.#node, run, (signal) => this.#run(command, { ...streams, signal }));
  }

  async #run(command: readonly string[], streams: Streams): Promise<ExecResult> {
    const scope = `deis-build-${this.target.id}-${++this.#commands}`;
    try {
      return await this.#node.exec(gently(scope, command), {
        signal: this.run.signal,
        timeoutMs: Infinity,
        ...streams,
      });
    } catch (error) {
      // A command notices that its caller is gone only when it next prints something.
      await quietly(this.#node, systemctl.stop(`${scope}.scope`));
      throw error;
    }
  }
}
