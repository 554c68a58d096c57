/** What a change would erase on the disks of an app's processes. Dialogs, tools, programs and pushes all get this one text. */
import type { App, ConfigChanges } from './apps';
import type { AppSettings } from '../apps/appSettings';
import { isAboutData, withoutDismissed, type AppWarning } from '../apps/checks';
import { invalidInput } from '../errors';
import { joinNames } from '../format';
import type { ClusterSnapshot } from './snapshot';

/** `deploy` and `restart` always replace the processes. The others do so only if they differ from what the app has. */
export type ProcessChange =
  | { readonly kind: 'deploy' | 'restart' }
  | { readonly kind: 'values'; readonly values: ConfigChanges }
  | { readonly kind: 'settings'; readonly settings: Partial<AppSettings> }
  | { readonly kind: 'scale'; readonly processes: App['structure'] };

export interface DiskLoss {
  readonly app: string;
  readonly change: ProcessChange['kind'];
  /** False: no data was seen, but not all files were checked. */
  readonly hasData: boolean;
  /** Whole sentences. The paths in it come from the app. */
  readonly text: string;
}

/** A user is asked, and false cancels the change. A program has `eraseOnOrder`. */
export type MayErase = (loss: DiskLoss) => Promise<boolean>;

function nameData({ kind, subject }: AppWarning): string {
  if (kind === 'sqlite') return `the SQLite database ${subject}`;
  return `the ${kind === 'json' ? 'data' : 'uploads'} in ${subject}`;
}

export function lossOf(app: string, change: DiskLoss['change'], warnings: readonly AppWarning[]): DiskLoss | undefined {
  const open = withoutDismissed(warnings);
  const data = open.filter(isAboutData).map(nameData);
  const doubts = open.filter(({ kind }) => kind === 'unchecked').map(({ text }) => text);
  const hasData = data.length > 0;
  if (!hasData && doubts.length === 0) return undefined;
  const processes = change === 'scale' ? 'the processes that it stops' : 'the running processes';
  const erases = `This ${change === 'deploy' ? 'deploy' : 'change'} erases what ${processes} have written`;
  const first = hasData ? `${erases}: ${joinNames(data)}.` : `${erases} to their own disks.`;
  return { app, change, hasData, text: [first, ...doubts].join(' ') };
}

const HOW_TO_KEEP = "To keep that data, click the warning under the app's row in VS Code, and copy it.";
const ORDER_OF_PROGRAM = 'pass "eraseData": true';

/** For a program or a push, which can't be asked. `order` says how to allow the loss. */
export const describeRefusal = ({ app, text }: DiskLoss, order: string): string =>
  `${text} So ${app} keeps running as it is. ${HOW_TO_KEEP} To erase it, ${order}.`;

/** For a program, which is warned of the loss unless it is refused. If the nodes can't tell and no data is known, its change goes on. */
export const eraseOnOrder =
  (erasesData: boolean, warn: (text: string) => unknown): MayErase =>
  (loss) => {
    if (loss.hasData && !erasesData) return Promise.reject(invalidInput(describeRefusal(loss, ORDER_OF_PROGRAM)));
    warn(loss.text);
    return Promise.resolve(true);
  };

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
export function requireOrderOnNodes(
  cluster: WithWarnings,
  node: string | undefined,
  erasesData: boolean,
): { warning: string } | undefined {
  const warning = describeAppsWithData(cluster, node);
  if (warning === undefined) return undefined;
  if (erasesData) return { warning };
  throw invalidInput(`${warning} So nothing was changed. ${HOW_TO_KEEP} To erase it, ${ORDER_OF_PROGRAM}.`);
}

/** For the question before nodes go down. */
export function describeDataOnNodes(cluster: WithWarnings): string[] {
  const found = describeAppsWithData(cluster);
  return found === undefined ? [] : [`${found} To copy them first, cancel and click the warning under the app's row.`];
}
