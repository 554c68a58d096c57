import type { Command } from '../calls/command';
import { openQuorum } from './openQuorum';

export const quorumCommands: Readonly<Record<string, Command>> = {
  'deis.quorum.open': openQuorum,
};
