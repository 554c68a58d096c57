import { hasAbility } from '../../core/model/cluster/abilities';
import type { App } from '../../core/model/cluster/apps';
import { describeFolderProblem } from '../../core/model/data/folders';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { UnitHealth } from '../../core/model/cluster/units';
import { appTarget } from '../target';
import { groupIcon } from '../rows/icons';
import { Row } from '../rows/row';
import { tooltip } from '../rows/tooltip';

const problemsOf = ({ id, folder }: App) => folder?.problems.map((each) => describeFolderProblem(id, each)) ?? [];

/** For the row of the app: `bucket unreachable`. */
export const describeFolderTrouble = (app: App): string[] => problemsOf(app).map(({ brief }) => brief);

export const healthsOfFolder = (app: App): UnitHealth[] => problemsOf(app).map(() => 'failed');

/** The shared folder of an app, or the offer to add one. */
export function folderRows(cluster: ClusterSnapshot, app: App): Row[] {
  if (!hasAbility(cluster, 'sharedFolders')) return [];
  const { folder } = app;
  const target = appTarget(cluster, { name: app.id });
  const facts = {
    id: `${cluster.id}/app/${app.id}/folder`,
    icon: groupIcon('folder', healthsOfFolder(app)[0]),
    target,
  };
  if (folder === undefined)
    return [
      new Row({
        ...facts,
        label: 'Add shared folder…',
        tooltip: 'Click to give the app a folder for uploads that all its processes share.',
        command: { command: 'deis.folder.add', title: 'Add Shared Folder', arguments: [target] },
      }),
    ];
  return [
    new Row({
      ...facts,
      label: 'Shared folder',
      description: [...describeFolderTrouble(app), folder.path].join(' · '),
      context: 'sharedFolder',
      tooltip: tooltip(
        `Shared folder of ${app.id}`,
        [
          ['Path', folder.path],
          ['Stored in', folder.location ?? 'a Docker volume on this computer'],
        ],
        ...problemsOf(app).map(({ cause, advice }) => `${cause} ${advice}`),
        'To change the path or the key, run Add Shared Folder again.',
      ),
    }),
  ];
}
