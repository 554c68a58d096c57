import { existsSync } from 'node:fs';
import os from 'node:os';

/** The home folder of the ssh that git runs. Git for Windows prefers HOME, and then the home drive of a domain, to the profile. */
export function findGitHome(env = process.env, platform = process.platform): string {
  if (platform !== 'win32') return os.homedir();
  const { HOME = '', HOMEDRIVE = '', HOMEPATH = '' } = env;
  return [HOME, HOMEDRIVE + HOMEPATH].find((home) => existsSync(home) && !/system32$/i.test(home)) ?? os.homedir();
}
