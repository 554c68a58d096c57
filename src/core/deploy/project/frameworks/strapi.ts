import { KEY, type Framework } from './framework';

export const strapi: Framework = {
  sign: '@strapi/strapi',
  values: {
    APP_KEYS: { bytes: 16, encoding: 'base64', count: 4 },
    ADMIN_JWT_SECRET: KEY,
    API_TOKEN_SALT: KEY,
    TRANSFER_TOKEN_SALT: KEY,
  },
  databaseVariables: { DATABASE_CLIENT: 'postgres' },
  uploads: ({ source, root }) => ({ sign: "Strapi's media library", source, path: `${root}public/uploads` }),
};
