/** The words for the data that a change or a node's end would erase on the disks of an app's processes. */
import { isAboutData, OTHER_FILES, type AppWarning } from '../apps/checks';
import { invalidInput } from '../errors';
import { joinNames } from '../format';
import type { ClusterSnapshot } from './snapshot';

/** `kind` and `subject` are those of a warning or a dismissal. */
export interface DataAtRisk extends Pick<AppWarning, 'kind' | 'subject'> {
  /** For a folder with files of other formats: the path of one of them. */
  readonly example?: string;
}

/** As many as an app can dismiss, so that a dismissal covers only what was named. */
const MAX_NAMED = 50;

function nameData({ kind, subject, example }: DataAtRisk): string {
  if (kind === OTHER_FILES) return `the files in ${subject} (such as ${example ?? subject})`;
  if (kind === 'sqlite') return `the SQLite database ${subject}`;
  return `the ${kind === 'json' ? 'data' : 'uploads'} in ${subject}`;
}

export const describeErased = (app: string, data: readonly DataAtRisk[]): string =>
  `This change erases what the processes of ${app} have written to their own disks: ${joinNames(data.map(nameData), MAX_NAMED)}.`;

const HOW_TO_KEEP = "To keep that data, click the warning under the app's row in VS Code, and copy it.";
const HOW_TO_CONSENT = 'pass "eraseData": true';

type WithWarnings = Pick<ClusterSnapshot, 'appWarnings' | 'processes'>;

/** The known warnings don't say which process has the data, so any that runs on `node` may. Without `node`, all nodes go down. */
function describeAppsWithData({ appWarnings = [], processes = [] }: WithWarnings, node?: string): string | undefined {
  const runsThere = (app: string): boolean =>
    node === undefined || processes.some((each) => each.app === app && each.node === node && !each.isStale);
  const apps = [...new Set(appWarnings.filter(isAboutData).map(({ app }) => app))].filter(runsThere);
  if (apps.length === 0) return undefined;
  return `${joinNames(apps)} ${apps.length === 1 ? 'keeps' : 'keep'} an SQLite database, JSON data or uploads on the disks of processes. A node that goes down erases those of its processes.`;
}

/** The same for a command that takes nodes down. It gives the warning for its result. @throws ClusterError invalidInput */
export function requireConsentOnNodes(
  cluster: WithWarnings,
  node: string | undefined,
  erasesData: boolean,
): { warning: string } | undefined {
  const warning = describeAppsWithData(cluster, node);
  if (warning === undefined) return undefined;
  if (erasesData) return { warning };
  throw invalidInput(`${warning} So nothing was changed. ${HOW_TO_KEEP} To erase it, ${HOW_TO_CONSENT}.`);
}

/** For the question before nodes go down. */
export function describeDataOnNodes(cluster: WithWarnings): string[] {
  const found = describeAppsWithData(cluster);
  return found === undefined ? [] : [`${found} To copy them first, cancel and click the warning under the app's row.`];
}
