import path from 'node:path';
import type { Part } from './parts';
import type { Sheet } from '../sheet';
import type { Service } from '../read/service';
import type { Processes } from './processes';
import type { Variable } from '../read/variables';
import type { Store } from './variableSigns';

/** A part with its key in the file. */
export interface App extends Part {
  readonly key: string;
  readonly isMain: boolean;
  readonly sheet: Sheet;
  /** The service that answers requests. */
  readonly web: Service | undefined;
  readonly processes: Processes;
  /** From its services and from its folder, one for each name. */
  readonly variables: readonly Variable[];
  /** The names of all services of the Compose file. */
  readonly allHosts: ReadonlySet<string>;
}

export const has = ({ sheet }: App, store: Store): boolean => sheet.set[store] !== undefined;

export const isPrivateApp = ({ sheet }: App): boolean => sheet.set.public === false;

/** The path from the top of the open folder. */
export const inFolder = ({ build }: Part, file: string): string =>
  file.startsWith('../') ? path.posix.join(build?.place ?? '', file) : (build?.place ?? '') + file;
