/** What a change would erase on the disks of an app's processes. Dialogs, tools, programs and pushes all get this one text. */
import type { App, ConfigChanges } from './apps';
import type { AppSettings } from './appSettings';
import { isAboutData, withoutDismissed, type AppWarning } from './checks';
import { joinNames } from './format';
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

/** A user is asked, and false cancels the change. A program notes the loss, and goes on. */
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

type WithWarnings = Pick<ClusterSnapshot, 'appWarnings'>;

/** For the result of a command that takes nodes down. It goes by the known warnings, which don't say on which node the data is. */
export function warnOfDataOnNodes({ appWarnings = [] }: WithWarnings): { warning: string } | undefined {
  const apps = [...new Set(appWarnings.filter(isAboutData).map(({ app }) => app))];
  if (apps.length === 0) return undefined;
  return {
    warning: `${joinNames(apps)} ${apps.length === 1 ? 'keeps' : 'keep'} an SQLite database, JSON data or uploads on the disks of processes. A node that goes down erases those of its processes.`,
  };
}

/** The same for the question before nodes go down. */
export function describeDataOnNodes(cluster: WithWarnings): string[] {
  const found = warnOfDataOnNodes(cluster);
  return found ? [`${found.warning} To copy them first, cancel and click the warning under the app's row.`] : [];
}
