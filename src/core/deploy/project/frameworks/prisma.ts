import { findText, type Code, caveatOfVersion, findPackage } from '../facts/code';
import type { Found, Framework } from './framework';

const SCHEMA = /\.prisma$/;
const PROVIDER = /provider\s*=\s*"(postgres(?:ql)?|sqlite|mysql|mongodb|sqlserver)"/;

/** The paths start at `root`, which has the package.json. */
function locate({ source, root: folder, files }: Found) {
  const packages = files.flatMap((file) =>
    file.endsWith('/package.json') ? file.slice(0, -'package.json'.length) : [],
  );
  const [root = ''] = packages.filter((each) => folder.startsWith(each)).sort((a, b) => b.length - a.length);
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

/** Version 8 has renamed all commands. */
const caveatOf = (code: Code): string | undefined =>
  caveatOfVersion(code, 'prisma', 7) ??
  (findPackage(code, '@prisma/orm-postgres', true) && 'prisma 8 is newer than the versions that the extension knows');

/** A written Dockerfile installs the app's packages and those of its siblings in a workspace, but not those of a subfolder. */
const isInstalled = (manifest: string): boolean => manifest === 'package.json' || manifest.startsWith('../');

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
  schemaFiles: ({ files }) => files.filter((file) => file.endsWith('.prisma')),
  migration(code) {
    const { root, option, migrations, needed } = locate(code);
    const common = { root, files: needed, tool: { npm: 'prisma' } };
    const caveat = caveatOf(code);
    if (caveat !== undefined) return { ...common, command: 'npx prisma db migrate', caveat };
    return migrations.length > 0
      ? { ...common, command: `npx prisma migrate deploy${option}` }
      : { ...common, command: `npx prisma db push${option}` };
  },
  build(code) {
    const { root, option } = locate(code);
    const hasTool = code.packages.some(({ name, source }) => name === 'prisma' && isInstalled(source));
    if (!hasTool || !isInstalled(`${root}package.json`)) return undefined;
    const run = root === '' ? 'RUN' : `RUN cd ${root} &&`;
    const before =
      caveatOf(code) === undefined
        ? [`${run} npx prisma generate${option}`]
        : [
            "# If Prisma's generated files are not in the folder, turn the next line on.",
            `# ${run} npx prisma contract emit`,
          ];
    return { libraries: ['openssl'], before };
  },
};
