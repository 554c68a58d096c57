import { run } from '../../base/program';

export const NODES = 5;
export const APP = 'shop';

export interface BenchNode {
  /** On the rig's Docker. */
  readonly container: string;
  readonly address: string;
}

/** Five nodes with the same packages, run by the product or by plain commands. */
export interface Contender {
  readonly nodes: readonly BenchNode[];
  /** Builds the folder and runs three processes of it. */
  deploy(folder: string): Promise<void>;
  /** The same for an app that reads `DATABASE_URL`. Its first deploy installs PostgreSQL, and runs the folder's `schema.sql`. */
  deployWithDatabase(folder: string): Promise<void>;
  setValue(name: string, value: string): Promise<void>;
  destroyApp(): Promise<void>;
  /** Makes an app without processes. */
  addIdleApp(name: string): Promise<void>;
  /** Reads the nodes and the apps. */
  refresh(): Promise<void>;
  destroy(): Promise<void>;
}

export const inNode = async ({ container }: BenchNode, ...command: string[]): Promise<string> =>
  (await run('docker', 'exec', container, ...command)).trim();
