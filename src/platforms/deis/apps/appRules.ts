import {
  checkAppName,
  checkCommand,
  checkConfigKey,
  checkDomain,
  lengthProblem,
  quoted,
} from '../../../core/model/nameRules';
import { looksLikeTime } from '../clients/controller';

/** The controller's rules for what users type, checked before a call. Each function returns the problem, or undefined. */

/** The name is a part of the app's address. Such a part has 63 characters at most; the controller would accept one more. */
export const MAX_NAME_LENGTH = 63;
const MAX_DOMAIN_LENGTH = 255;
const MAX_KEY_LENGTH = 200;
const MAX_VALUE_LENGTH = 32_768;
const MAX_TYPE_LENGTH = 128;
const MAX_COMMAND_LENGTH = 8_192;

/** Names whose address the routers use for the platform itself. */
export const PLATFORM_ADDRESSES: readonly string[] = ['deis', 'deis-store'];
/** nginx knows an app by its name, and the platform by these. With a name twice, it refuses every new configuration. */
const ROUTER_NAMES = ['deis-controller', 'deis-store-gateway'];

export function appNameProblem(name: string): string | undefined {
  if (PLATFORM_ADDRESSES.includes(name)) return `${name} is the address of the platform. Choose another name.`;
  if (ROUTER_NAMES.includes(name)) return `The routers use the name ${name} for the platform. Choose another name.`;
  return checkAppName(name, MAX_NAME_LENGTH);
}

export const configKeyProblem = (key: string): string | undefined => checkConfigKey(key, MAX_KEY_LENGTH);

export const configValueProblem = (value: string, name = 'The value'): string | undefined =>
  lengthProblem(name, value, MAX_VALUE_LENGTH) ?? configTextProblem(value, name);

/**
 * The controller writes each value into a Dockerfile, in double quotes and with Python's escapes, which Docker does not undo: `é`
 * arrives as `\xe9`. There Docker replaces `$NAME` by a variable. deis-builder writes the values in single quotes into a shell command.
 */
export function configTextProblem(value: string, name: string): string | undefined {
  if (looksLikeTime(value))
    return `${name} looks like a date or a time, which would make every later release fail. Write it ${OTHER_TIME_FORMATS}.`;
  const wrong = /[^ -~]|['\\]|\$(?=[\w{])/.exec(value)?.[0];
  return wrong === undefined
    ? undefined
    : `${name} has ${describeCharacter(wrong)}, which Deis can't pass to an app unchanged. Encode the value with base64, and decode it in the app.`;
}

export const OTHER_TIME_FORMATS = 'in another way, such as 20240620, 12:30 or 2024-06-20T12:30:00Z';

/** Does not show it: the value may be a secret. */
function describeCharacter(character: string): string {
  if (character === "'") return "a single quote (')";
  if (character === '\\') return 'a backslash';
  if (character === '$') return 'a $ before a letter, a digit, _ or {';
  if (/[\r\n]/.test(character)) return 'a line break';
  return character <= '\u007F' ? 'a tab or another control character' : 'a character outside of ASCII, such as é';
}

export function domainProblem(domain: string): string | undefined {
  if (/[/:?#@]/.test(domain)) return 'Enter only the domain, without port, path or user.';
  const labels = domain.split('.');
  if (labels[0] === '*') return 'The controller does not support wildcards. Add each domain by its full name.';
  const problem = checkDomain(domain, MAX_DOMAIN_LENGTH);
  if (problem !== undefined) return problem;
  if (labels.length === 1) return `${quoted(domain)} has no dot. Enter the full domain, such as www.example.com.`;
  for (const label of labels) {
    if (label.includes('--')) return `${quoted(label)} has two dashes in a row, which the controller refuses.`;
    if (/^\d+$/.test(label))
      return `${quoted(label)} has digits only, which the controller refuses. For an address, write 1-2-3-4.sslip.io.`;
  }
  return undefined;
}

export function processTypeProblem(type: string): string | undefined {
  if (type === '') return 'Enter a process type, such as web.';
  return /^[\w-]+$/.test(type)
    ? lengthProblem('The type', type, MAX_TYPE_LENGTH)
    : `${quoted(type)} is not a process type. Use letters, digits, dashes and underscores, such as web or send-mail.`;
}

export const commandProblem = (command: string): string | undefined => checkCommand(command, MAX_COMMAND_LENGTH);
