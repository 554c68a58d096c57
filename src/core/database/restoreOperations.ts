import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { counted } from '../apps/upload';
import { refuse } from '../model/appRules';
import { formatSize } from '../model/format';
import type { OperationContext } from '../model/requests';
import type { OperatorParts } from '../operations/operatorParts';
import type { Restores, StoredData } from '../ports/restores';
import { cannot, checked } from './backupInput';

export type RestoreSource = StoredData | { readonly kind: 'file'; readonly path: string };

/** `Restores` says what the calls of the same names do. */
export interface RestoreOperations {
  restore(clusterId: string, app: string, source: RestoreSource, context: OperationContext): Promise<readonly string[]>;
}

async function prepare(source: RestoreSource, context: OperationContext): Promise<Parameters<Restores['restore']>[2]> {
  if (source.kind === 'undo') return source;
  if (source.kind === 'backup') return { ...source, bucket: source.bucket && checked(source.bucket) };
  const found = await stat(source.path).catch(cannot('read', source.path));
  if (!found.isFile())
    refuse(
      `${source.path} is not a file. Convert a dump in the directory format with pg_restore --file=dump.sql FOLDER.`,
    );
  const onSent = (sent: number): void =>
    context.report(`${formatSize(sent)} of ${formatSize(found.size)}`, (0.9 * sent) / found.size);
  return { kind: 'file', bytes: found.size, open: () => counted(createReadStream(source.path), onSent) };
}

export function createRestoreOperations({ deps, runner }: Pick<OperatorParts, 'deps' | 'runner'>): RestoreOperations {
  return {
    restore: (id, app, source, context) =>
      runner
        .use(
          id,
          'databases',
          context,
          async ({ backups }, run) => await backups.restore(run, app, await prepare(source, context)),
        )
        .finally(() => deps.observer.refresh(id)),
  };
}
