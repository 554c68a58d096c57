/** What the nodes have seen a running app do wrong. */

/** How long a change waits for the nodes to look at an app. */
export const APP_CHECK_MS = 15_000;

export const FAILING_PATH = 'failingPath';
/** Its subject is the app that was called. */
export const REFUSED_CALL = 'refusedCall';
export const OPEN_SITE = 'openSite';
/** Data in no known format. It counts only before a change, so it raises no alert and holds back nothing that runs unattended. */
export const OTHER_FILES = 'files';

/** The words of the tree for each kind. */
const WARNING_LABELS = {
  [FAILING_PATH]: 'Request fails',
  sqlite: 'SQLite data at risk',
  json: 'JSON data at risk',
  uploads: 'Uploads at risk',
  [OTHER_FILES]: 'Files at risk',
  unchecked: 'Files not checked',
  debug: 'Development mode',
  missingFile: 'Missing script or style',
  localhost: 'Sends visitors to localhost',
  needsHttps: 'Needs HTTPS',
  needsCertificate: 'Needs a certificate',
  redirectLoop: 'Endless redirect',
  [REFUSED_CALL]: 'Refused call',
  [OPEN_SITE]: 'Open to other sites',
  stillClosed: 'Still closed',
  notHttp: 'Port answers no HTTP',
  unusedDatabase: 'Database never used',
} as const;
type WarningKind = keyof typeof WARNING_LABELS;

export interface AppWarning {
  /** A `WarningKind`, or a kind that only a newer agent knows. */
  readonly kind: string;
  /** The file, folder, framework, address, request or variable, which comes from the app. For `unchecked`, the reason. */
  readonly subject: string;
  /** Whole sentences, with what to do. */
  readonly text: string;
  /** Present if a shared folder at this path would keep the files. */
  readonly folder?: string | undefined;
  /** For a request: when it has failed. */
  readonly at?: number | undefined;
  /** For a refused call: what allowing it would open, and to whom. */
  readonly offer?: string | undefined;
  readonly isDismissed?: boolean | undefined;
}

export const labelOfWarning = ({ kind }: AppWarning): string =>
  Object.hasOwn(WARNING_LABELS, kind) ? WARNING_LABELS[kind as WarningKind] : kind;

export const withoutDismissed = (warnings: readonly AppWarning[] = []): AppWarning[] =>
  warnings.filter(({ isDismissed }) => isDismissed !== true);

/** Whether the next release erases something. */
export const isAboutData = ({ kind }: Pick<AppWarning, 'kind'>): boolean =>
  ['sqlite', 'json', 'uploads'].includes(kind);

/** Ends each warning about such data. */
export const ALSO_ERASED = 'So does a crash, a reboot or a dead node.';

export const unchecked = (reason: string): AppWarning => ({
  kind: 'unchecked',
  subject: reason,
  text: `The app may have a database or uploads that the checks can't see, because ${reason}.`,
});
