import type { AddRedisChoices, RedisSnapshot } from '../model/data/redis';
import type { CommandOutput, CommandTerminal } from './apps';
import type { Databases } from './database';
import type { Run } from './step';

/** A replicated Redis for each app. */
export interface RedisService {
  /** What the nodes remember, without waiting for a dead one. Undefined: no node answers. */
  read(run: Run): Promise<{ readonly redis: RedisSnapshot[]; readonly hasQuorum: boolean } | undefined>;
  /** The current list, which needs a quorum. */
  list(run: Run): Promise<RedisSnapshot[]>;
  /** Checks that every node that is up has room for this limit, and installs what it lacks. */
  prepare(run: Run, app: string, memoryMb: number): Promise<void>;
  /** It can be repeated. */
  add(run: Run, app: string, choices: AddRedisChoices): Promise<void>;
  /** A text holds one command in each line. */
  runCli(run: Run, app: string, input: CommandTerminal | string): Promise<CommandOutput>;
  /** Numbered entries for a fault drill, apart from the app's keys. */
  drillRows(app: string): Databases['drillRows'];
}
