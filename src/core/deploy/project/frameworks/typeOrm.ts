import type { Framework } from './framework';

/** Only the project's own script knows where the data source is. */
export const typeOrm: Framework = {
  sign: 'typeorm',
  migration({ scripts, files }) {
    const [script, line = ''] =
      Object.entries(scripts).find(([, each]) => /^[^&;]*\bmigration:run\b[^&;]*$/.test(each)) ?? [];
    if (script === undefined || !/^[\w:-]+$/.test(script)) return undefined;
    const runsSource = /ts-node|tsx|\.ts\b/.test(`${line} ${scripts['typeorm'] ?? ''}`);
    return {
      command: `npm run ${script}`,
      files: ['package.json', ...files.filter((file) => runsSource && ['src', 'tsconfig.json'].includes(file))],
      tool: { npm: runsSource ? 'typescript' : 'typeorm' },
      caveat:
        /env-cmd|dotenv |--env-file/.test(`${line} ${scripts['typeorm'] ?? ''}`) && 'the script reads a .env file',
    };
  },
};
