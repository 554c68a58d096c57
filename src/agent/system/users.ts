import { mustRun, runProgram } from './program';

/** A user for a service, with a group of its own and no login. It may exist already. */
export async function addSystemUser(name: string): Promise<void> {
  if ((await runProgram(['id', name])) === 0) return;
  await mustRun(['useradd', '--system', '--user-group', '--home-dir=/nonexistent', '--shell=/usr/sbin/nologin', name]);
}
