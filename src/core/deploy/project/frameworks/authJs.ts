import { KEY, type Framework } from './framework';

/** Auth.js, which was NextAuth.js, and its successor Better Auth. */
export const authJs: Framework = {
  sign: 'next-auth @auth/sveltekit @auth/express better-auth',
  values: {
    NEXTAUTH_SECRET: KEY,
    BETTER_AUTH_SECRET: KEY,
    AUTH_TRUST_HOST: { switchTo: 'true' },
    NEXTAUTH_URL: 'address',
    AUTH_URL: 'address',
    BETTER_AUTH_URL: 'address',
  },
  reads({ packages }) {
    if (packages.some(({ name }) => name === 'better-auth')) return ['BETTER_AUTH_SECRET', 'BETTER_AUTH_URL'];
    const isOld = packages.some(({ name, range }) => name === 'next-auth' && /^\D*4\./.test(range ?? ''));
    return isOld ? ['NEXTAUTH_SECRET', 'NEXTAUTH_URL'] : ['AUTH_SECRET', 'AUTH_TRUST_HOST'];
  },
};
