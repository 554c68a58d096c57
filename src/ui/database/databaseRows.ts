import { hasAbility } from '../../core/model/cluster/abilities';
import {
  connectionsOfApp,
  describeCopies,
  type AppDatabase,
  type DatabaseSnapshot,
} from '../../core/model/data/database';
import { appOfDatabase, additionalNameOf, variableOf } from '../../core/model/data/databaseNames';
import { formatSize } from '../../core/model/format';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import { appTarget, Target } from '../target';
import { backupsRow } from '../backups/backupsRow';
import { groupIcon, PROBLEM_ICON } from '../rows/icons';
import { Row, type RowFacts } from '../rows/row';
import { tooltip } from '../rows/tooltip';

const addCommand = (target: Target) => ({ command: 'deis.database.add', title: 'Add Database', arguments: [target] });

/** The Databases section of a cluster. Undefined until the first Add Database. */
export function databasesRow(cluster: ClusterSnapshot, operator: Operator): Row | undefined {
  const { id, database: server } = cluster;
  if (server === undefined) return undefined;
  const target = new Target(id);
  const facts = { id: `${id}/databases`, label: 'Databases', target };
  if (!server.isSetUp)
    return new Row({
      ...facts,
      // With the same id, VS Code would keep the finished row collapsed.
      id: `${facts.id}/setup`,
      description: 'setup not finished',
      icon: groupIcon('database', 'starting'),
      tooltip: tooltip('Databases', [], ...server.warnings, 'If the setup has stopped, click to resume it.'),
      command: addCommand(target),
    });
  return new Row({
    ...facts,
    description: describeServer(server),
    icon: groupIcon('database', healthOf(server)),
    context: 'databases',
    tooltip: tooltip(
      server.isCurrent ? 'PostgreSQL' : 'PostgreSQL, as last seen',
      [
        ['Primary', server.primary ?? 'none'],
        ['Current copies', server.copies.join(', ') || 'unknown'],
        ['Catching up', server.catchingUp?.join(', ')],
        ['Nodes that may fail', `${server.mayFail}`],
        ['Connections', `${server.connections} for all apps`],
      ],
      'A node that returns counts as a copy again when it has caught up with the primary.',
    ),
    isExpanded: true,
    children: () => [
      ...server.warnings.map(
        (label, index) => new Row({ id: `${facts.id}/warning/${index}`, label, icon: PROBLEM_ICON, tooltip: label }),
      ),
      ...server.databases.map((database) => new Row(databaseFacts(cluster, server, database, operator))),
      primaryRow(cluster, server),
      backupsRow(id, server),
    ],
  });
}

function describeServer(server: DatabaseSnapshot): string {
  if (!server.isCurrent) return 'state unknown';
  if (server.primary === undefined) return 'no primary';
  return `${server.isReadOnly ? 'read-only · ' : ''}${describeCopies(server)}`;
}

function healthOf(server: DatabaseSnapshot): Parameters<typeof groupIcon>[1] {
  if (!server.isCurrent) return 'stale';
  if (server.primary === undefined || server.isReadOnly) return 'failed';
  return server.copies.length === server.wantedCopies && server.warnings.length === 0 ? 'running' : 'missing';
}

const primaryRow = ({ id }: ClusterSnapshot, { primary, isCurrent }: DatabaseSnapshot): Row =>
  new Row({
    id: `${id}/databases/primary`,
    label: 'Primary',
    description: isCurrent ? (primary ?? 'none') : 'unknown',
    icon: groupIcon('edit', isCurrent ? (primary === undefined ? 'failed' : 'running') : 'stale'),
    tooltip: 'The primary answers all queries. If it fails while most nodes are up, another node takes over.',
  });

const STATES: Record<AppDatabase['state'], { readonly note?: string; readonly hint: string }> = {
  attached: { hint: 'To give the app additional databases, run Add Database again.' },
  unfinished: { note: 'not in use yet', hint: 'If Add Database has stopped, click to resume it.' },
  kept: {
    note: 'app destroyed',
    hint: 'To use the data again, create an app with the same name and run Add Database.',
  },
};

function databaseFacts(
  cluster: ClusterSnapshot,
  server: DatabaseSnapshot,
  { app, state, scheme, sizeBytes, isEmpty }: AppDatabase,
  operator: Operator,
): RowFacts {
  const target = appTarget(cluster, { name: app });
  const size = sizeBytes === undefined ? undefined : formatSize(sizeBytes);
  const port = operator.databases.localPortOf(cluster.id, app);
  const { note, hint } = STATES[state];
  return {
    id: `${cluster.id}/database/${app}`,
    label: app,
    description: [note, isEmpty ? 'no tables' : size, port && `port ${port}`].filter(Boolean).join(' · '),
    icon: groupIcon('database', server.isCurrent && state === 'attached' ? 'running' : 'stale'),
    context: port === undefined ? 'database' : 'database.connected',
    target,
    tooltip: tooltip(
      `Database of ${app}`,
      [
        ['Size', size],
        ['Variable', state === 'attached' ? variableOf(additionalNameOf(app)) : undefined],
        ['URL scheme', scheme],
        ['Connections', `at most ${connectionsOfApp(server.connections)} for all databases of the app`],
        ['On this computer', port === undefined ? undefined : `127.0.0.1:${port}`],
      ],
      hint,
    ),
    screenReaderText: 'Database',
    command: state === 'unfinished' ? addCommand(target) : undefined,
  };
}

/** The rows below an app: its databases, and the offer to add its own. */
export function appDatabaseRows(cluster: ClusterSnapshot, operator: Operator, app: string): Row[] {
  if (!hasAbility(cluster, 'databases')) return [];
  const id = `${cluster.id}/app/${app}/database`;
  const server = cluster.database;
  const databases = server?.databases.filter((each) => appOfDatabase(each.app) === app && each.state !== 'kept') ?? [];
  const rows = databases.flatMap((database) => {
    const name = additionalNameOf(database.app);
    const naming = name === '' ? { id, label: 'Database' } : { id: `${id}/${name}`, label: `Database ${name}` };
    return server
      ? new Row({ ...databaseFacts(cluster, server, database, operator), ...naming, screenReaderText: undefined })
      : [];
  });
  if (databases.some((each) => each.app === app)) return rows;
  const target = appTarget(cluster, { name: app });
  const hint = 'Click to give the app a PostgreSQL database with a copy on every node.';
  return [
    new Row({
      id,
      label: 'Add database…',
      icon: groupIcon('database'),
      target,
      tooltip: hint,
      command: addCommand(target),
    }),
    ...rows,
  ];
}
