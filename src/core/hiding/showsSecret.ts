import { isSecretName } from '../model/buildValues';
import { hideCredentials } from './hideInCause';
import type { NamedValue } from './hideValues';

const SECRET_WORD =
  /SECRET|PASSW|PASSPHRASE|PASSCODE|PEPPER|CREDENTIAL|PRIVATE|WEBHOOK|KEY(?:$|_)|(?:^|_)(?:KEYS|TOKENS?|PASS|PWD?|PIN|SALT|AUTH|DSN|CODE|HASH)(?:$|_|\d)/i;
/** These only describe a secret, as in TOKEN_TTL. */
const SETTING =
  /_(?:TTL|LENGTH|SECONDS|MINUTES|HOURS|DAYS|TIMEOUT|ROUNDS|EXPIRY|EXPIRES_IN|ALGORITHM|ENABLED|MODE|PROVIDER|PREFIX)$/i;
/** A login in a URL, a private key, and the keys of services that may be too short to look random. */
const SECRET_FORM = /:\/\/[^\s/]{1,300}@|-----BEGIN|\b(?:[sr]k[_-]|whsec_|gh[a-z]_|xox[a-z]-|AKIA)\w/;

/** Whether its name or its form shows that a value is a secret, even if it was committed. In doubt, it is one. */
export const showsSecret = ([name, value]: NamedValue): boolean =>
  isSecretName(name) ||
  (SECRET_WORD.test(name) && !SETTING.test(name)) ||
  SECRET_FORM.test(value) ||
  hideCredentials(value) !== value;
