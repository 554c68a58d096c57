import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import pLimit from 'p-limit';
import { parseDockerfile } from '../../core/deploy/dockerfile/parse';
import { BUILD_HEAP } from '../../core/model/apps/buildVariables';
import { NODE_NETWORK_FILE, parseNodeNetwork } from '../../core/model/machines/nodeNetwork';
import { callDocker } from '../docker/api';
import { hasImage, listTags, pullImage, tagImage, untagImage, withTag } from '../docker/images';
import { explainBuild, findBuildError, showsLackOfMemory } from '../../protocol/deploy/explainBuild';
import { LOGIN_FOLDER, withLoginFile } from './loginFile';
import { parseProcfile, type Procfile } from './procfile';
import { AgentError, messageOf } from '../errors';
import { outputTo, type Stream } from '../stream';
import { readBuildHeapMb, readNodeKind } from '../limits/budget';
import type { KernelLimits } from '../limits/kernelLimits';
import { BUILD_GROUP } from '../limits/groups';
import type { ArchiveInput, ImageInput } from '../../protocol';
import { asksForLogin, LIMITS } from '../../protocol/rules';
import { readDisk, readIfPresent, STATE_FOLDER } from '../system/files';
import { runProgram } from '../system/program';
import { MINUTE, repeat, SECOND, within } from '../system/timing';
import { readUnpacked, unpackArchive } from './archive';
import { baseFinder } from './baseImage';
import { planBuildInputs, withIsolation, withProxy, type AppVariables, type BuildInputs } from './buildInputs';
import { adviseOnSyntax, lastExposedPort, withoutSyntaxDownload } from './dockerfile';
import { explainDownload, isImageDownload } from './explainDownload';
import { explainMemory } from './explainMemory';
import { fallBackTo } from '../system/unexpected';
import { withSourceVersion } from './sourceVersion';
import { isBusy, runUnlessAborted } from '../system/queue';

/** Not in /tmp, which is memory on Debian 13. */
const FOLDER = `${STATE_FOLDER}/builds`;
/** Where a new image has its name until it is in the registry. */
const STAGING = 'deis-staging';
/** With less free disk space than this, the build cache is cleared. */
const LOW_DISK_BYTES = 3 * LIMITS.diskReserveBytes;

export const stagedName = (id: string): string => `${STAGING}:${id}`;

/** What a deploy knows in addition to the image. */
export interface Source {
  readonly procfile: Procfile | undefined;
  readonly exposedPort?: number | undefined;
  readonly publicHashes?: BuildInputs['publicHashes'];
}

/** Makes images on this node, under `stagedName(id)`. */
export class Builder {
  /** One build at a time: two would not fit into a small node's memory. */
  readonly #builds = pLimit(1);
  /** Ends the build that is running. */
  #running: AbortController | undefined;
  /** A build that a loss of power has interrupted may have left a base image with empty files, which later builds would use. */
  #isCacheSuspect = false;

  constructor(private readonly limits: KernelLimits) {}

  /** Removes what a crash has left, and watches the disk from then on. */
  async start(isInUse: (id: string) => boolean): Promise<void> {
    this.#isCacheSuspect = (await readdir(FOLDER).catch(fallBackTo([]))).length > 0;
    await rm(FOLDER, { recursive: true, force: true });
    repeat('staged images', 10 * MINUTE, async () => {
      for (const id of await listTags(STAGING)) if (!isInUse(id)) await untagImage(stagedName(id));
    });
    repeat('build cache', MINUTE, () => this.makeRoom());
    repeat('disk', SECOND, async () => {
      if (this.#running !== undefined && (await readDisk()).freeBytes < LIMITS.fullDiskBytes)
        this.#running.abort(
          new AgentError(
            'diskFull',
            "The build was about to fill the node's disk. Make the image smaller, or destroy an app.",
          ),
        );
    });
  }

  async makeRoom(): Promise<void> {
    if (!this.#isCacheSuspect && (await readDisk()).freeBytes >= LOW_DISK_BYTES) return;
    await callDocker('/build/prune', { query: { all: true }, idleMs: 5 * MINUTE });
    this.#isCacheSuspect = false;
  }

  /** `onBase` gets the digest of the image's base, when the build begins to download it or finds it in its cache. */
  async build(
    stream: Stream,
    id: string,
    { app, logins = [], commit }: ArchiveInput,
    { clusterSecret, ...values }: AppVariables & { readonly clusterSecret: string },
    onBase: (digest: string) => void,
  ): Promise<Source> {
    const folder = `${FOLDER}/${id}`;
    const context = `${folder}/context`;
    try {
      stream.send({ event: 'step', step: 'upload', text: 'Uploading the folder' });
      await mkdir(context, { recursive: true });
      await unpackArchive(stream, context, (await readDisk()).freeBytes);
      const dockerfile = await readUnpacked(context, 'Dockerfile');
      if (dockerfile === undefined) throw new AgentError('invalidInput', 'The folder has no Dockerfile. Add one.');
      const procfile = parseProcfile(await readUnpacked(context, 'Procfile'));
      const { proxy } = parseNodeNetwork(await readIfPresent(NODE_NETWORK_FILE));
      const planned = withIsolation(planBuildInputs(withoutSyntaxDownload(dockerfile), values), app, clusterSecret);
      const inputs = await withSourceVersion(withProxy(planned, proxy), commit, context, stream.signal);
      for (const text of inputs.notes) stream.send({ event: 'output', text });
      const warn = (text: string): void => stream.send({ event: 'warning', text });
      inputs.warnings.forEach(warn);
      await writeFile(`${folder}/Dockerfile`, inputs.dockerfile);
      // BuildKit looks for it beside the Dockerfile, and prefers it to .dockerignore.
      const ignored = await readUnpacked(context, 'Dockerfile.dockerignore');
      if (ignored !== undefined) await writeFile(`${folder}/Dockerfile.dockerignore`, ignored);
      await this.#guarded(stream, 'build', 'Building the image', (signal) =>
        this.limits.duringBuild(() =>
          withLoginFile(logins, proxy, () => runBuild(stream, { folder, id }, inputs, signal, onBase)),
        ),
      );
      return {
        procfile,
        exposedPort: lastExposedPort(dockerfile),
        publicHashes: inputs.publicHashes,
      };
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  }

  async pull(stream: Stream, id: string, input: ImageInput): Promise<Source> {
    const procfile = parseProcfile(input.procfile);
    const image = withTag(input.image);
    await this.#guarded(stream, 'pull', `Pulling ${image}`, async (signal) => {
      try {
        const wasHere = await hasImage(image);
        await pullImage(image, { login: input.login, signal, onLine: outputTo(stream).onLine });
        await tagImage(image, STAGING, id);
        if (!wasHere) await untagImage(image);
      } catch (error) {
        throw explainDownload(messageOf(error), readNodeKind()) ?? explainPull(image, messageOf(error));
      }
    });
    return { procfile };
  }

  async #guarded(
    stream: Stream,
    step: 'build' | 'pull',
    text: string,
    work: (signal: AbortSignal) => Promise<void>,
  ): Promise<void> {
    if (isBusy(this.#builds)) stream.send({ event: 'step', step, text: 'Waiting for another build on this node' });
    await runUnlessAborted(
      this.#builds,
      async () => {
        stream.send({ event: 'step', step, text });
        const running = (this.#running = new AbortController());
        const cancel = (): void => running.abort();
        stream.signal.addEventListener('abort', cancel);
        const late = new AgentError(
          `${step}Failed`,
          `The ${step} took more than ${LIMITS.buildMinutes} minutes and was stopped.`,
        );
        try {
          await within({ ms: LIMITS.buildMinutes * MINUTE, late, signal: running.signal }, work);
        } finally {
          this.#running = undefined;
          stream.signal.removeEventListener('abort', cancel);
        }
      },
      stream.signal,
    );
  }
}

async function runBuild(
  stream: Stream,
  { folder, id }: { readonly folder: string; readonly id: string },
  inputs: BuildInputs,
  signal: AbortSignal,
  onBase: (digest: string) => void,
): Promise<void> {
  const kind = readNodeKind();
  const heapMb = readBuildHeapMb(kind);
  const command = [
    'nice',
    '-n',
    '15',
    'docker',
    `--config=${LOGIN_FOLDER}`,
    'buildx',
    'build',
    '--progress=plain',
    `--cgroup-parent=${BUILD_GROUP}`,
    `--build-arg=${BUILD_HEAP}=${heapMb}`,
    ...inputs.flags,
    `--tag=${stagedName(id)}`,
    `--file=${folder}/Dockerfile`,
    `${folder}/context`,
  ];
  const { last, onLine: send } = outputTo(stream);
  // Node's stack trace can push the cause out of the last lines.
  const memoryLines: string[] = [];
  const findBase = baseFinder(inputs.dockerfile);
  function onLine(line: string): void {
    const base = findBase(line);
    if (base !== undefined) onBase(base);
    const text = inputs.redact(line);
    if (memoryLines.length === 0 && showsLackOfMemory(text)) memoryLines.push(text);
    send(text);
  }
  if ((await runProgram(command, { signal, env: inputs.env, onLine })) === 0) return;
  const reason = findBuildError(last);
  const download = isImageDownload(reason) ? explainDownload(reason, kind) : undefined;
  if (download !== undefined) throw download;
  const advice = adviseOnSyntax(inputs.dockerfile);
  if (advice !== undefined) stream.send({ event: 'warning', text: advice });
  if (memoryLines.length === 0)
    throw new AgentError('buildFailed', explainBuild(last, parseDockerfile(inputs.dockerfile)).message, last);
  const lines = [...memoryLines.filter((text) => !last.includes(text)), ...last];
  throw new AgentError('buildFailed', explainMemory(lines, inputs.dockerfile, { kind, heapMb }), lines);
}

function explainPull(image: string, reason: string): AgentError {
  return asksForLogin(reason)
    ? new AgentError(
        'loginRejected',
        `The registry refused ${image}. Check the name, and the login if the image is private.`,
        [reason],
      )
    : new AgentError('pullFailed', `${image} could not be pulled: ${reason}`);
}
