import { findPackage } from '../code/code';
import { optionOf } from '../code/manifest';
import type { Framework } from './framework';

/**
 * `push` asks before it drops data, and with `strict` before any change. Without a terminal it then does nothing, but exits with 0, as it
 * does after an error. The container of a release command is thrown away, so its copy of the configuration can be changed.
 */
const push = (config: string, isStrict: boolean): string =>
  `${isStrict ? `sed -i 's/strict: *true/strict: false/' ${config} && ` : ''}npx drizzle-kit push 2>&1 | tee /tmp/push && grep -qE 'Changes applied|No changes detected' /tmp/push`;

export const drizzle: Framework = {
  sign: /^(?:[\w-]+\/|)(?:[\w-]+\/|)drizzle\.config\.[cm]?[jt]s$/,
  migration(code) {
    const { source, root, files, texts } = code;
    const config = source.slice(root.length);
    const text = texts.get(source) ?? '';
    const inRoot = (option: string, usual: string): string =>
      (optionOf(text, option) ?? usual).replaceAll(/^\.\/|\/?\*.*|\/$/g, '');
    const out = inRoot('out', 'drizzle');
    const hasMigrations = files.some((file) => file.startsWith(`${root}${out}/`) && file.endsWith('.sql'));
    return {
      command: hasMigrations ? 'npx drizzle-kit migrate' : push(config, /\bstrict: *true/.test(text)),
      note: !hasMigrations && 'It makes the tables follow the schema, and fails instead of dropping data',
      files: [config, hasMigrations ? out : inRoot('schema', config)],
      root,
      tool: { npm: 'drizzle-kit' },
      doubt:
        /^\D*0\.(?:1?\d|20)\./.test(findPackage(code, 'drizzle-kit', true)?.range ?? '') &&
        'drizzle-kit has this command only from version 0.21',
    };
  },
};
