/** What the words in the name of a variable say. */

/** `someThing`, `SOME_THING` and `SOMETHING` all consist of the words `SOME THING`. */
export function consistsOf(name: string, words: string): boolean {
  const longestFirst = words.split(' ').sort((a, b) => b.length - a.length);
  return name.toUpperCase().replaceAll(new RegExp(`${longestFirst.join('|')}|_`, 'g'), '') === '';
}

const OF_LOGIN =
  'ADMIN SUPER USER ROOT OWNER MEMBER MEMBERSHIP CLUB INVITE FIRST INITIAL DEFAULT SEED BOOTSTRAP APP SECRET PASSWORD PASS CODE KEY TOKEN';

/** A visitor who knows it gets more rights in the app, as with `ADMIN_PASSWORD`. */
export const guardsLogin = (name: string): boolean =>
  /ADMIN|SUPER|OWNER|MEMBER|CLUB|INVITE|(?:SECRET_|PASS)CODE/i.test(name) &&
  /(?:PASSWORD|PASS|CODE|SECRET|KEY|TOKEN)$/i.test(name) &&
  consistsOf(name, OF_LOGIN);
