import { findPackage } from '../facts/code';
import { optionOf } from '../facts/manifest';
import type { Framework } from './framework';

const pathOf = (config: string, option: string): string | undefined =>
  optionOf(config, option)?.replaceAll(/^\.\/|\/?\*.*|\/$/g, '');

export const drizzle: Framework = {
  sign: /^(?:\.\.\/)*(?:[\w-]+\/){0,2}drizzle\.config\.[cm]?[jt]s$/,
  newest: ['drizzle-kit', 1],
  schemaFiles({ source, root, files, texts }) {
    const named = pathOf(texts.get(source) ?? '', 'schema')?.replace(/\/index\.\w+$/, '');
    const isSchema = (file: string): boolean =>
      /schema/i.test(file) || (named !== undefined && file.startsWith(root + named));
    return files.filter((file) => /\.[cm]?[jt]s$/.test(file) && isSchema(file));
  },
  migration(code) {
    const { source, root, files, texts } = code;
    const config = source.slice(root.length);
    const text = texts.get(source) ?? '';
    const inRoot = (option: string, usual: string): string => pathOf(text, option) ?? usual;
    const out = inRoot('out', 'drizzle');
    const hasMigrations = files.some((file) => file.startsWith(`${root}${out}/`) && file.endsWith('.sql'));
    // With `strict`, `push` asks before any change, and `--force` would also allow a loss of data. The command's container is thrown away.
    const relax = /\bstrict: *true/.test(text) ? `sed -i 's/strict: *true/strict: false/' ${config} && ` : '';
    return {
      command: hasMigrations ? 'npx drizzle-kit migrate' : `${relax}npx drizzle-kit push`,
      files: [config, hasMigrations ? out : inRoot('schema', config)],
      root,
      tool: { npm: 'drizzle-kit' },
      caveat:
        /^\D*0\.(?:1?\d|20)\./.test(findPackage(code, 'drizzle-kit', true)?.range ?? '') &&
        'drizzle-kit has this command only from version 0.21',
    };
  },
};
