import type { FolderSource } from '../../../ports/apps';
import { folderSource } from '../../source/origin';
import type { FolderRequest } from './deployment';
import type { Flow } from './flow';

/** A caller that names a repository means the folder and the Dockerfile in it from which the app was deployed. */
export async function findSource(
  { display, plans }: Flow,
  { cluster, source, isFile }: FolderRequest,
  app: string,
): Promise<FolderSource> {
  if (cluster === undefined || isFile === true) return source;
  return folderSource(
    await display.step(`Reading the plan of ${app}`, (context) =>
      plans.findPlannedWay(cluster.id, app, source, context),
    ),
  );
}
