import { readFile } from 'node:fs/promises';
import path from 'node:path';
import * as v from 'valibot';
import { PROCESS_FILE, ProcessSchema, type ProcessFacts } from '../../../practice/src/protocol';
import { hasCode } from '../../core/model/errors';

/** The running process of this state folder. The file of a dead process is ignored. */
export async function findProcess(stateFolder: string): Promise<ProcessFacts | undefined> {
  try {
    const facts = v.parse(ProcessSchema, JSON.parse(await readFile(path.join(stateFolder, PROCESS_FILE), 'utf8')));
    return isAlive(facts.pid) ? facts : undefined;
  } catch {
    return undefined; // Missing or incomplete. It is read again later.
  }
}

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return hasCode(error, 'EPERM');
  }
}
