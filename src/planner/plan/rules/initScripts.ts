/** What a Compose file has PostgreSQL run at its first start. */
import path from 'node:path';
import type { SqlFile } from '../../../core/deploy/sql/sqlFile';
import type { TableFiles } from '../../facts/tableFiles';
import type { ActiveService } from '../read/files';

const FOLDER = '/docker-entrypoint-initdb.d';
/** The image of PostgreSQL sorts them in its locale, en_US. */
const byName = new Intl.Collator('en-US').compare;

export interface InitScripts {
  readonly service: ActiveService;
  /** In the order of their names in the container. */
  readonly sql: readonly SqlFile[];
  /** It also runs something else, such as a shell script. */
  readonly hasOthers: boolean;
}

/** Undefined if the file is not directly in that folder of the container. */
function mountedAs(file: string, { source, volumes }: ActiveService): string | undefined {
  const places = volumes.flatMap(({ from, target }) => {
    const mounted = path.posix.join('/', path.posix.dirname(source), from.replaceAll('\\', '/'));
    const inside = path.posix.relative(mounted, `/${file}`);
    return inside.startsWith('..') ? [] : path.posix.join(target, inside);
  });
  return places.find((place) => path.posix.dirname(place) === FOLDER);
}

export function findInitScripts(others: readonly ActiveService[], files: TableFiles): InitScripts | undefined {
  const service = others.find(
    ({ role, volumes }) => role === 'postgres' && volumes.some(({ target }) => target.startsWith(FOLDER)),
  );
  if (service === undefined) return undefined;
  const mounted = files.sql.flatMap((file) => {
    const place = mountedAs(file.name, service);
    return place === undefined || file.kind === 'unfit' ? [] : { file, place };
  });
  return {
    service,
    sql: mounted.sort((a, b) => byName(a.place, b.place)).map(({ file }) => file),
    hasOthers: files.unsupported.some((file) => mountedAs(file, service) !== undefined),
  };
}
