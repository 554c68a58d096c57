import { randomInt } from 'node:crypto';

/** The limits of the users of Django 1.6. */
const MAX_USERNAME = 30;
const MAX_PASSWORD = 128;
const MAX_EMAIL = 75;
/** Anyone may try passwords once port 80 is open. */
const MIN_PASSWORD = 8;

type Parsed = { readonly value: string } | { readonly problem: string };

export function parseUsername(text: string): Parsed {
  const value = text.trim();
  if (value === '') return { problem: 'Enter a username.' };
  if (value.length > MAX_USERNAME) return { problem: `A username can have at most ${MAX_USERNAME} characters.` };
  return /^[\w.@+-]+$/.test(value) ? { value } : { problem: 'Use letters, digits and @ . + - _ only.' };
}

/** For a new user. Spaces count. */
export function parseNewPassword(value: string): Parsed {
  if (value.length < MIN_PASSWORD) return { problem: `Enter at least ${MIN_PASSWORD} characters.` };
  return parsePassword(value);
}

/** For an existing user. */
export function parsePassword(value: string): Parsed {
  if (value.trim() === '') return { problem: 'Enter the password.' };
  return value.length > MAX_PASSWORD
    ? { problem: `A password can have at most ${MAX_PASSWORD} characters.` }
    : { value };
}

export function parseEmail(text: string): Parsed {
  const value = text.trim();
  if (value.length > MAX_EMAIL) return { problem: `An email address can have at most ${MAX_EMAIL} characters.` };
  const [user = '', domain = '', ...rest] = value.split('@');
  const labels = domain.split('.');
  const isAddress = /^[\w.+-]+$/.test(user) && labels.length > 1 && labels.every((label) => /^[a-z\d-]+$/i.test(label));
  return isAddress && rest.length === 0 ? { value } : { problem: 'Enter an email address, such as ann@example.com.' };
}

/** Without characters that look alike or that a shell would interpret. */
const CHARACTERS = 'abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789';
const GENERATED_LENGTH = 20;

export const generatePassword = (): string =>
  Array.from({ length: GENERATED_LENGTH }, () => CHARACTERS.charAt(randomInt(CHARACTERS.length))).join('');

/** `enabled`: anyone may register. `admin_only`: administrators add users. `disabled`: no new users, not even by administrators. */
export const REGISTRATION_MODES = ['admin_only', 'enabled', 'disabled'] as const;
export type RegistrationMode = (typeof REGISTRATION_MODES)[number];
