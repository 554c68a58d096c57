import { Transform, type Readable } from 'node:stream';
import type { Run } from '../../../core/ports/step';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { DeployContext } from '../../../core/ports/deployer';
import type { PackedFolder } from '../../../core/ports/deployTools';

const BYTES_PER_MB = 1024 * 1024;
export const CLEANING_MS = 60_000;

export interface BuildJob {
  readonly node: NodeConnection;
  /** Of this build alone, and part of `tag`. */
  readonly id: string;
  readonly tag: string;
}

/** A way to get an image into the Docker of a node. */
export interface Builder {
  /** Leaves the image under the name `tag`. */
  make(job: BuildJob, run: Run, context: DeployContext): Promise<void>;
  /** After a failure or a cancel, when the name is removed: removes what else this build has left in Docker. Never rejects. */
  undo(job: BuildJob): Promise<void>;
}

/** For cleaning up. Never rejects: the error of the build is more important. */
export async function quietly(
  node: NodeConnection,
  command: readonly string[],
  timeoutMs = CLEANING_MS,
): Promise<void> {
  await node.exec(command, { timeoutMs }).catch(() => undefined);
}

/** The archive of the folder, which reports how much of it has been read. `dockerfile` replaces the folder's own. */
export function upload(
  node: NodeConnection,
  folder: PackedFolder,
  context: DeployContext,
  dockerfile?: string,
): Readable {
  const title = `Uploading ${describeSize(folder.bytes)} to ${node.endpoint.name}`;
  context.report(title, 0.1);
  return counted(folder.open(dockerfile), (sent) => {
    const part = Math.min(1, sent / Math.max(1, folder.bytes));
    context.report(`${title}: ${Math.floor(part * 100)} %`, 0.1 + 0.2 * part);
  });
}

export function reportStep(context: DeployContext, { step, steps }: { step: number; steps: number | undefined }): void {
  const part = steps === undefined ? 0 : (step - 1) / steps;
  context.report(`Building: step ${step}${steps === undefined ? '' : ` of ${steps}`}`, 0.3 + 0.28 * part);
}

const describeSize = (bytes: number): string =>
  bytes < BYTES_PER_MB ? `${Math.ceil(bytes / 1024)} kB` : `${(bytes / BYTES_PER_MB).toFixed(1)} MB`;

/** Reports each whole megabyte. */
function counted(source: Readable, onSent: (bytes: number) => void): Readable {
  let sent = 0;
  const counter = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      const before = Math.floor(sent / BYTES_PER_MB);
      sent += chunk.length;
      if (Math.floor(sent / BYTES_PER_MB) > before) onSent(sent);
      done(null, chunk);
    },
  });
  source.on('error', (error) => counter.destroy(error));
  counter.on('close', () => source.destroy());
  return source.pipe(counter);
}
