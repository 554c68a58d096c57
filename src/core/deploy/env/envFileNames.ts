import path from 'node:path';
import { EXAMPLE_FILE } from './readEnvVariables';

/** Django projects from cookiecutter have files such as .envs/.production/.postgres. */
const ENV_FILE = /(?:^|\/)(?:\.env(?:rc|[._-][^/]*)?|[^/]*\.env|\.envs\/.+)$/i;

/** The folders with the history and with installed packages have no file of the user's. */
export const HAS_NO_ENV_FILES = /^(?:\.git|node_modules|vendor|\.?venv|site-packages)$/;

/** Whether this is the path of a file such as `.env`, `api/.env.local` or `mail.env`. An example is meant to be shared, so it is none. */
export function isEnvFile(file: string): boolean {
  const name = path.posix.basename(file);
  return (
    ENV_FILE.test(file) &&
    !EXAMPLE_FILE.test(name) &&
    !/[.-](?:example|sample|template|dist)$/.test(name) &&
    !file.split('/').some((part) => HAS_NO_ENV_FILES.test(part))
  );
}
