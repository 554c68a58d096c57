/** Valkey refuses to start with a damaged log. After Recover Quorum no better copy may be left, so this saves what can be read. */
import { existsSync } from 'node:fs';
import { readIfPresent } from '../system/files';
import { mustRun, runProgram } from '../system/program';
import { log } from '../system/timing';

const CHECK = 'valkey-check-aof';
const keptOf = (folder: string): string => `${folder}.damaged`;

/** The warning lasts as long as the damaged files. */
export const describeDamage = (folder: string): string | undefined =>
  existsSync(keptOf(folder))
    ? `its log was damaged, so Recover Quorum cut it there. Keys that no other copy had are lost, which may be all of them. The damaged files are in ${keptOf(folder)}. Delete that folder to end this warning.`
    : undefined;

/** The server must not be running. It may have put links among its files, so all is done as its `user`. */
export async function cutDamagedLog(folder: string, user: string): Promise<void> {
  const asUser = (...command: string[]): string[] => ['runuser', '-u', user, '--', ...command];
  const passes = async (...words: string[]): Promise<boolean> =>
    (await runProgram(asUser(CHECK, ...words), { stdin: ['y\n'] })) === 0;
  const manifest = `${folder}/appendonly.aof.manifest`;
  if (!existsSync(folder) || (await passes(manifest))) return;

  log(`The log in ${folder} is damaged, and is cut there. Its files are kept in ${keptOf(folder)}.`);
  await mustRun(asUser('cp', '-aT', folder, `${folder}.part`));
  await mustRun(asUser('mv', '--backup=numbered', '-T', `${folder}.part`, keptOf(folder)));
  const listed = ((await readIfPresent(manifest)) ?? '').matchAll(/^file ([\w.]+) seq \d+ type [bi]$/gm);
  const files = [...listed].map(([, name = '']) => `${folder}/${name}`);
  for (const [index, file] of files.entries()) {
    if (await passes(file)) continue;
    // The later files go first. With them, the copy would look current although it has a gap.
    for (const later of files.slice(index + 1)) await mustRun(asUser('truncate', '--size=0', later));
    if (!(await passes('--fix', file))) await mustRun(asUser('truncate', '--size=0', file));
  }
  if (!(await passes(manifest))) await mustRun(asUser('rm', '-r', folder));
}
