/** What the nodes have seen a running app do wrong. */
import { joinNames } from './format';

/** The words of the tree for each kind. */
const WARNING_LABELS = {
  sqlite: 'SQLite data at risk',
  uploads: 'Uploads at risk',
  debug: 'Development mode',
  missingFile: 'Missing script or style',
  localhost: 'Sends visitors to localhost',
  unusedDatabase: 'Database never used',
} as const;
type WarningKind = keyof typeof WARNING_LABELS;

export interface AppWarning {
  /** A `WarningKind`, or a kind that only a newer agent knows. */
  readonly kind: string;
  /** The file, folder, framework, address or variable. It comes from the app. */
  readonly subject: string;
  /** Whole sentences, with what to do. */
  readonly text: string;
  /** Present if a shared folder at this path would keep the files. */
  readonly folder?: string | undefined;
  readonly isDismissed?: boolean | undefined;
}

export const labelOfWarning = ({ kind }: AppWarning): string =>
  Object.hasOwn(WARNING_LABELS, kind) ? WARNING_LABELS[kind as WarningKind] : kind;

export const withoutDismissed = (warnings: readonly AppWarning[] = []): AppWarning[] =>
  warnings.filter(({ isDismissed }) => isDismissed !== true);

/** Whether the next release erases something. */
export const isAboutData = ({ kind }: Pick<AppWarning, 'kind'>): boolean => kind === 'sqlite' || kind === 'uploads';

/** `the SQLite database /app/shop.db, the uploads in /app/media` */
export const nameData = (warnings: readonly AppWarning[]): string =>
  joinNames(
    warnings.map(({ kind, subject }) => `${kind === 'sqlite' ? 'the SQLite database' : 'the uploads in'} ${subject}`),
  );

/** For a program or a push, which can't be asked. */
export const describeLoss = (warnings: readonly AppWarning[]): string =>
  `This deploy erases what the running processes have written: ${nameData(warnings)}.`;
