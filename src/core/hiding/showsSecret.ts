import { isSecretName } from '../model/apps/buildVariables';
import { hideCredentials } from './hideInCause';

export type EnvVariable = readonly [name: string, value: string];

const SECRET_WORD = new RegExp(
  [
    'SECRET|PASSW|PASSPHRASE|PASSCODE|PEPPER|CREDENTIAL|PRIVATE|WEBHOOK|MNEMONIC|SIGNATURE|TOKEN(?!I[SZ])',
    String.raw`(?:KEY|(?<!COM|BY)PASS|PS?WD?|AUTH)(?:$|_|\d)`,
    String.raw`(?:^|_)(?:KEYS|PIN|SALT|DSN|CODE|HASH|PSK|CREDS?|SEED)(?:$|_|\d)`,
  ].join('|'),
  'i',
);
/** These only describe a secret, as in TOKEN_TTL. */
const SETTING =
  /_(?:TTL|LENGTH|SECONDS|MINUTES|HOURS|DAYS|TIMEOUT|ROUNDS|EXPIRY|EXPIRES_IN|ALGORITHM|ENABLED|MODE|PROVIDER|PREFIX)$/i;
const SECRET_FORM = new RegExp(
  [
    // A login in a URL, also with a slash in its password, and in the form of Go's driver for MySQL.
    String.raw`://(?:[^\s/]{1,300}|[^\s/:]{0,100}:(?!\d+/)\S{1,300})@|:\S{1,300}@(?:tcp|unix)\(`,
    String.raw`[?&](?:key|sig|signature|auth|code)=`,
    // A private key, and the keys of services that may be too short to look random.
    String.raw`-----BEGIN|\b(?:[sr]k[_-]|whsec_|gh[a-z]_|xox[a-z]-|AKIA)\w`,
  ].join('|'),
);

/** Whether its name or its form shows that a value is a secret, even if it was committed. In doubt, it is one. */
export const showsSecret = ([name, value]: EnvVariable): boolean =>
  isSecretName(name) ||
  (SECRET_WORD.test(name) && !SETTING.test(name)) ||
  SECRET_FORM.test(value) ||
  hideCredentials(value) !== value;
