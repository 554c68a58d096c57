import { findText } from '../code/code';
import type { Found, Framework } from './framework';

const SCHEMA = /\.prisma$/;
const PROVIDER = /provider\s*=\s*"(postgres(?:ql|)|sqlite|mysql|mongodb|sqlserver)"/;

/** The paths start at `root`, which has the package.json. */
function locate({ source, root: folder, files }: Found) {
  const above = /^(.*\/|)prisma\//.exec(source)?.[1] ?? '';
  const root = files.includes(`${above}package.json`) ? above : '';
  const inRoot = files.flatMap((file) => (file.startsWith(root) ? file.slice(root.length) : []));
  const isSplit =
    folder !== root && files.filter((file) => file.startsWith(folder) && file.endsWith('.prisma')).length > 1;
  const schema = (isSplit ? folder.slice(0, -1) : source).slice(root.length);
  const config = inRoot.filter((file) => /^prisma\d?\.config\.\w+$/.test(file));
  const migrations = inRoot.filter((file) =>
    [`${folder.slice(root.length)}migrations`, 'prisma/migrations'].includes(file),
  );
  const option = schema === 'prisma/schema.prisma' || config.length > 0 ? '' : ` --schema ${schema}`;
  return { root, option, migrations, needed: [source.slice(root.length), ...config, ...migrations] as const };
}

export const prisma: Framework = {
  sign: SCHEMA,
  store: (code) =>
    findText(code, SCHEMA, PROVIDER).map(({ sign, source }) => ({
      kind: sign.startsWith('postgres')
        ? ('postgres' as const)
        : sign === 'sqlite'
          ? ('sqlite' as const)
          : ('other' as const),
      sign: `Prisma with ${sign}`,
      source,
    }))[0],
  // Without --accept-data-loss, `db push` fails instead of dropping data.
  migration(code) {
    const { root, option, migrations, needed } = locate(code);
    const command = `npx prisma ${migrations.length > 0 ? 'migrate deploy' : 'db push'}${option}`;
    return { command, root, files: needed, tool: { npm: 'prisma' } };
  },
  build: (code) =>
    code.packages.some(({ name, source }) => name === 'prisma' && source === 'package.json') && locate(code).root === ''
      ? {
          setup: ['RUN command -v openssl || (apt-get update && apt-get install -y --no-install-recommends openssl)'],
          before: [`RUN npx prisma generate${locate(code).option}`],
        }
      : undefined,
};
