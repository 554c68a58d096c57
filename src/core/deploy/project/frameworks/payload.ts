import { findText } from '../facts/code';
import { KEY, type Framework } from './framework';

export const payload: Framework = {
  sign: 'payload',
  newest: ['payload', 3],
  values: { PAYLOAD_SECRET: KEY, CRON_SECRET: KEY, PREVIEW_SECRET: KEY, NEXT_PUBLIC_SERVER_URL: 'address' },
  migration: ({ files }) => ({
    command: 'npx payload migrate',
    files: ['src/payload.config.ts'],
    tool: { npm: 'payload' },
    caveat: !files.includes('src/migrations') && 'the project has no migrations. Run "payload migrate:create" first',
  }),
  uploads: (code) => ({
    sign: "Payload's uploads",
    source: code.source,
    path: findText(code, /\/Media\.ts$/, /staticDir:.{0,80}(public\/media)/)[0]?.sign ?? 'media',
  }),
};
