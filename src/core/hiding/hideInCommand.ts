import { HIDDEN } from './mask';

/** The login in a URL, and what follows an option or a variable such as --password or API_TOKEN. */
const LOGIN = /(:\/\/)[^\s/]{1,200}@|((?:pass|secret|token|key|auth)[\w-]{0,30}[= ])[^\s-]\S*/gi;

/** For a command from a project's files, whose secrets are not known. */
export const hideInCommand = (command: string): string => command.replaceAll(LOGIN, `$1$2${HIDDEN}`);
