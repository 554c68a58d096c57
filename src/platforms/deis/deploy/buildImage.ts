import { randomBytes } from 'node:crypto';
import { ClusterError, commandFailed } from '../../../core/model/errors';
import { runCommand } from '../../../core/ssh/command';
import { withNode } from '../../../core/ssh/nodes';
import { splitLines } from '../../../core/parse/lines';
import { excerpt } from '../../../core/parse/reply';
import type { Run } from '../../../core/ports/step';
import { Stopwatch } from '../../../core/steps/stopwatch';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { CLEANING_MS, quietly, type Builder } from './builder';
import type { DeployContext } from '../../../core/ports/apps';
import { findRegistry } from '../apps/registry';

/** After its node has failed, the registry starts on another one within two minutes. */
const REGISTRY_MOVES_MS = 3 * 60_000;
const PUSH_PAUSE_MS = 10_000;

/** An image in the platform's registry. */
export interface BuiltImage {
  /** Without the address of the registry. */
  readonly name: string;
  /** As long as a git commit, which deis-builder uses. */
  readonly id: string;
}

interface Build {
  readonly app: string;
  readonly nodeName: string;
  readonly registry: string;
  readonly builder: Builder;
}

/** An image on the node that has built it. */
interface LocalImage {
  /** Without the address of the registry. */
  readonly name: string;
  /** Includes the registry's address, which changes when the registry moves. */
  tag: string;
}

/**
 * Makes the image on a node, pushes it, and calls `release`. If any of it fails or is cancelled, no image of this build and no
 * process stays in the node's Docker. The last image that was released stays, because its layers make the next build fast.
 */
export async function buildImage(
  run: Run,
  build: Build,
  context: DeployContext,
  release: (image: BuiltImage) => Promise<void>,
): Promise<void> {
  const id = randomBytes(20).toString('hex');
  const name = `${build.app}:git-${id}`;
  const image: LocalImage = { name, tag: `${build.registry}/${name}` };
  await withNode(run, build.nodeName, async (node) => {
    const target = { node, id, tag: image.tag };
    try {
      await build.builder.make(target, run, context);
      await push(node, image, run, context);
      await release({ name, id });
    } catch (error) {
      // docker notices that its caller is gone only when it next prints something.
      if (run.signal.aborted) await quietly(node, ['pkill', '-f', id]);
      await quietly(node, ['docker', 'rmi', image.tag]);
      await build.builder.undo(target);
      throw error;
    }
    await removeOlderImages(node, build.app, image.tag);
  });
}

/** Tries again while the registry moves to another node. */
async function push(node: NodeConnection, image: LocalImage, run: Run, context: DeployContext): Promise<void> {
  const stopwatch = new Stopwatch(run.provider.clock);
  for (;;) {
    context.report('Pushing the image to the registry', 0.6);
    try {
      await addressTo(node, image, await findRegistry(run));
      await pushOnce(node, image.tag, run, context);
      return;
    } catch (error) {
      const isTemporary = ClusterError.is(error, 'commandFailed', 'unitFailed', 'etcdUnavailable');
      if (!isTemporary || stopwatch.elapsedMs >= REGISTRY_MOVES_MS) throw error;
    }
    context.report('Waiting for the registry', 0.6);
    await run.provider.clock.sleep(PUSH_PAUSE_MS, run.signal);
  }
}

/** Docker pushes an image to the address in its name. */
async function addressTo(node: NodeConnection, image: LocalImage, registry: string): Promise<void> {
  const before = image.tag;
  const tag = `${registry}/${image.name}`;
  if (tag === before) return;
  await runCommand(node, ['docker', 'tag', before, tag], { timeoutMs: CLEANING_MS });
  image.tag = tag;
  await runCommand(node, ['docker', 'rmi', before], { timeoutMs: CLEANING_MS });
}

async function pushOnce(node: NodeConnection, tag: string, run: Run, context: DeployContext): Promise<void> {
  const options = { signal: run.signal, timeoutMs: Infinity, onStdout: context.write };
  const { exitCode, stdout, stderr } = await node.exec(['docker', 'push', tag], options);
  if (exitCode === 0) return;
  context.write(stderr);
  const reason = excerpt(splitLines(`${stdout}\n${stderr}`).at(-1) ?? '', 200);
  throw commandFailed(`The platform's registry did not accept the image: ${reason}. Deploy again in a minute.`);
}

/** Removes the names of earlier builds of the app. Layers that a running process uses stay. */
async function removeOlderImages(node: NodeConnection, app: string, tag: string): Promise<void> {
  const limits = { timeoutMs: CLEANING_MS };
  const listed = await node
    .exec(['docker', 'images', '--format', '{{.Repository}}:{{.Tag}}'], limits)
    .catch(() => undefined);
  const older = (listed?.stdout ?? '')
    .split('\n')
    .filter((name) => name !== tag && name.includes(`/${app}:git-`) && /:\d+\/[^/]+:git-[0-9a-f]{40}$/.test(name));
  if (older.length > 0) await quietly(node, ['docker', 'rmi', ...older]);
}
