import type { AppWarning } from '../model/apps/checks';
import type { Run } from './step';

/** Gets the files of a copy one after the other. */
export interface DataReceiver {
  /** `name` is the process, and then the file's path: `web.1/app/shop.db`. It comes from the app. */
  begin(name: string): void;
  write(chunk: Buffer): void;
  /** Something may be missing in the copy. */
  warn(text: string): void;
}

/** The platform looks at what running apps do. `App` has the warnings. */
export interface AppChecks {
  /** Looks at a release that has just begun to run. */
  check(run: Run, app: string): Promise<readonly AppWarning[]>;
  /** Reads the databases and uploads that the processes have written to their own disks. */
  readData(run: Run, app: string, receiver: DataReceiver): Promise<void>;
}
