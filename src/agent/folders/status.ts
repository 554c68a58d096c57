import type { FolderProblem, SharedFolder } from '../../core/model/data/folders';
import type { FolderRecord, FolderReport } from '../../protocol/folders';
import type { Agent } from '../apps/agent';

type Cluster = Pick<Agent, 'view' | 'peers'>;

interface NodeReport {
  readonly address: string;
  readonly hostname: string;
  /** Absent: the node has not heard of the folder yet. */
  readonly report: FolderReport | undefined;
}

/** What the nodes that answer say about a folder. */
export const reportsOn = ({ view, peers }: Cluster, id: string): NodeReport[] =>
  view.known.members
    .filter(({ address }) => peers.answers(address))
    .map(({ address, hostname }) => ({
      address,
      hostname,
      report: peers.lastReport(address)?.folders?.find((each) => each.id === id),
    }));

export function findMountProblems(cluster: Cluster, id: string): FolderProblem[] {
  const reports = reportsOn(cluster, id);
  return [...new Set(reports.flatMap(({ report }) => report?.problem ?? []))].sort().map((kind) => ({
    kind,
    nodes: reports.flatMap(({ hostname, report }) => (report?.problem === kind ? hostname : [])).sort(),
  }));
}

export function describeFolder(cluster: Cluster, { id, path, bucket }: FolderRecord) {
  const hasSqlite = reportsOn(cluster, id).some(({ report }) => report?.hasSqlite);
  const problems = [...findMountProblems(cluster, id), ...(hasSqlite ? [{ kind: 'sqlite', nodes: [] }] : [])];
  return {
    path,
    location: bucket?.url,
    problems: problems.map(({ kind, nodes }) => ({ kind, nodes: [...nodes] })),
  } satisfies SharedFolder;
}
