import { findText } from '../code/code';
import type { Framework } from './framework';

export const prisma: Framework = {
  sign: /(?:^|\/)schema\.prisma$/,
  store: (code) =>
    findText(code, /\.prisma$/, /provider\s*=\s*"(postgres(?:ql|)|sqlite|mysql|mongodb|sqlserver)"/).map(
      ({ sign, source }) => ({
        kind: sign.startsWith('postgres')
          ? ('postgres' as const)
          : sign === 'sqlite'
            ? ('sqlite' as const)
            : ('other' as const),
        ...{ sign: `Prisma with ${sign}`, source },
      }),
    )[0],
  // Without --accept-data-loss, `db push` fails instead of dropping data.
  migration({ source, root: folder, files }) {
    const above = /^(.*\/|)prisma\/schema\.prisma$/.exec(source)?.[1] ?? '';
    const root = files.includes(`${above}package.json`) ? above : '';
    const schema = source.slice(root.length);
    const config = files.filter(
      (file) => file.startsWith(root) && /^prisma\d?\.config\.\w+$/.test(file.slice(root.length)),
    );
    const migrations = files.filter((file) => file === `${folder}migrations`);
    return {
      command: `npx prisma ${migrations.length > 0 ? 'migrate deploy' : 'db push'}${schema === 'prisma/schema.prisma' || config.length > 0 ? '' : ` --schema ${schema}`}`,
      files: [schema, ...[...config, ...migrations].map((file) => file.slice(root.length))],
      ...{ root, tool: { npm: 'prisma' } },
    };
  },
  build: ({ packages, source, texts }) =>
    packages.some(({ name, source: file }) => name === 'prisma' && file === 'package.json')
      ? {
          setup: ['RUN command -v openssl || (apt-get update && apt-get install -y --no-install-recommends openssl)'],
          before: [
            `RUN npx prisma generate${source === 'prisma/schema.prisma' || [...texts.keys()].some((file) => /^prisma\d?\.config/.test(file)) ? '' : ` --schema ${source}`}`,
          ],
        }
      : undefined,
};
