import { Transform, type Readable } from 'node:stream';
import { formatSize } from '../model/format';
import { MB } from '../model/measures';
import type { DeployContext } from '../ports/apps';
import type { PackedFolder } from '../ports/programs';
import type { NodeConnection } from '../ports/nodeConnection';

/** The archive of the folder, which reports how much of it has been read. `dockerfile` replaces the folder's own. */
export function upload(
  node: NodeConnection,
  folder: PackedFolder,
  context: DeployContext,
  dockerfile?: string,
): Readable {
  const title = `Uploading ${formatSize(folder.bytes)} to ${node.endpoint.name}`;
  context.report(title, 0.1);
  return counted(folder.open(dockerfile), (sent) => {
    const part = Math.min(1, sent / Math.max(1, folder.bytes));
    context.report(title, 0.1 + 0.2 * part, { detail: `${Math.floor(part * 100)}%` });
  });
}

/** Reports each whole megabyte. */
export function counted(source: Readable, onSent: (bytes: number) => void): Readable {
  let sent = 0;
  const counter = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      const before = Math.floor(sent / MB);
      sent += chunk.length;
      if (Math.floor(sent / MB) > before) onSent(sent);
      done(null, chunk);
    },
  });
  source.on('error', (error) => counter.destroy(error));
  counter.on('close', () => source.destroy());
  return source.pipe(counter);
}
