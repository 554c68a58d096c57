import type { Duplex } from 'node:stream';
import type { AddDatabaseChoices, DatabaseSnapshot } from '../model/data/database';
import type { CommandOutput, CommandTerminal } from './apps';
import type { NodeConnection } from './nodeConnection';
import type { Run, Step } from './step';
import type { Backups } from './backups';

export interface DatabaseReading {
  /** Absent: the setup of the server has not begun. */
  readonly database?: DatabaseSnapshot | undefined;
  /** False: the node that answered may have missed a change. */
  readonly hasQuorum: boolean;
}

export interface DrillWrite {
  readonly isAcknowledged: boolean;
  /** How long the server took for the write, without the time to reach the node, start a client and log in. Absent: unknown. */
  readonly statementMs?: number | undefined;
}

/** The numbered rows of a fault drill. */
export interface DrillRows {
  begin(run: Run): Promise<void>;
  /** Writes as an app on this node would. Resolves within seconds. */
  write(run: Run, node: NodeConnection, number: number): Promise<DrillWrite>;
  read(run: Run): Promise<readonly number[]>;
  end(run: Run): Promise<void>;
}

/** The PostgreSQL databases of apps. Except in `add`, `app` is the id of a database. Every change can be repeated. */
export interface Databases {
  /** The smallest size of a node that can run the server. */
  readonly nodeMb: number;
  /** They set up the server on the nodes. */
  readonly setupSteps: readonly Step[];
  /** What the setup does to a cluster of this size, as sentences for its plan. */
  describeSetup(nodes: number, isOnThisComputer: boolean): readonly string[];
  /** Undefined if no node answers within some seconds. */
  read(run: Run): Promise<DatabaseReading | undefined>;
  /** Adds the additional databases with these `names`, or else the app's own. */
  add(run: Run, app: string, choices: AddDatabaseChoices, names?: readonly string[]): Promise<void>;
  destroy(run: Run, app: string): Promise<void>;
  /** Runs psql as the app's role, in a terminal or with a script. */
  runPsql(run: Run, app: string, input: CommandTerminal | string): Promise<CommandOutput>;
  /** The address that the app has, with its password. */
  readUrl(run: Run, app: string): Promise<string>;
  /** Connects a client to the primary, until either side closes the connection. */
  tunnel(run: Run, client: Duplex): Promise<void>;
  readonly drillRows: DrillRows;
  readonly backups: Backups;
}
