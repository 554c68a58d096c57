/** What the words of a name say about a secret. Any other word, such as STRIPE, may be a service that has to know it too. */
import { isPublicName, isSecretName } from '../../../core/model/apps/buildVariables';
import { consistsOf, guardsLogin } from '../../../core/deploy/env/nameWords';

const OF_SIGNING =
  'JWT SESSION COOKIE CSRF TOKEN SECRET KEY SIGNING SIGN SYMMETRIC APP AUTH ACCESS REFRESH RESET PASSWORD ACTIVATION VERIFY VERIFICATION EMAIL ADMIN USER EXPRESS SERVER BACKEND MY';
/** The app signs its own tokens or cookies with it, as with `JWT_KEY` or `RESET_TOKEN_SECRET`. */
export function isSigningKey(name: string): boolean {
  const isKey = /SECRET/i.test(name)
    ? /JWT|SESSION|COOKIE|TOKEN|RESET/i
    : /^(?:JWT\w*|APP_)KEY$|(?:SIGNING|SYMMETRIC)_KEY$/i;
  return isKey.test(name) && consistsOf(name, OF_SIGNING);
}

export const looksSecret = (name: string): boolean =>
  isSecretName(name) ||
  guardsLogin(name) ||
  (/(?:SECRETKEY|PASSPHRASE|PEPPER|PASSWORD_HASH)$/i.test(name) && !isPublicName(name));

/** Libraries refuse to make a token, a cookie or a hash if such an option is there but has no value. */
export const isLoginOption = (name: string): boolean =>
  /EXPIR|LIFE|TTL|ALGORITHM|ROUNDS|COOKIE(?:_NAME)?$/.test(name) &&
  consistsOf(
    name,
    'JWT ACCESS REFRESH TOKEN SESSION COOKIE NAME EXPIRE EXPIRES EXPIRY EXPIRATION IN LIFE TIME TTL SECONDS MINUTES HOURS DAYS ALGORITHM BCRYPT SALT ROUNDS',
  );
