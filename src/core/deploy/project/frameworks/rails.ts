import { additionalNamesProblem } from '../../../model/data/databaseNames';
import { findPackage, findText } from '../facts/code';
import type { Found, Framework } from './framework';

const PRODUCTION = /^config\/environments\/production\.rb$/;

/** The file is a template, so a YAML parser would refuse it. */
function findAdditionalNames({ texts }: Found): string[] {
  const production = texts
    .get('config/database.yml')
    ?.split(/^(?=\w)/m)
    .find((block) => block.startsWith('production:'));
  const entries = production?.split(/^ {2}(?=\w)/m).slice(1) ?? [];
  const primary = entries.find((entry) => entry.startsWith('primary:'));
  if (primary === undefined) return [];
  // An entry that only merges the primary's URL is the same database.
  const isSame = (entry: string): boolean => /^ +url:/m.test(primary) && !/^ +database:/m.test(entry);
  const names = entries
    .filter((entry) => !/^primary:|^ +(?:replica: true|adapter: (?!postg)|url:)/m.test(entry) && !isSame(entry))
    .map((entry) => entry.replace(/:.*/s, ''));
  return additionalNamesProblem(names) === undefined ? names : [];
}

export const rails: Framework = {
  sign: /^bin\/rails$/,
  newest: ['rails', 8],
  reads: ['SECRET_KEY_BASE'],
  requires: (code) =>
    code.files.includes('config/credentials.yml.enc') &&
    findText(code, /^config\/.*\.rb$/, /Rails\.application\.credentials/).length > 0
      ? ['RAILS_MASTER_KEY']
      : [],
  additionalDatabases: findAdditionalNames,
  migration: { command: 'bin/rails db:prepare', files: ['bin/rails'] },
  worker(code) {
    if (findPackage(code, 'sidekiq') !== undefined) return { command: 'bundle exec sidekiq', files: ['Gemfile'] };
    return code.files.includes('bin/jobs') ? { command: 'bin/jobs', files: ['bin/jobs'] } : undefined;
  },
  uploads(code) {
    const library = findPackage(code, 'carrierwave shrine');
    const disk = findText(code, PRODUCTION, /active_storage\.service = :local\b/)[0];
    return disk
      ? { ...disk, sign: "Active Storage's disk", path: 'storage' }
      : library && { ...library, path: 'public/uploads' };
  },
  health: (code) =>
    findText(code, /^config\/routes\.rb$/, /get ["']\/?([\w/-]+)["'](?: =>|, to:) ["']rails\/health/).map(
      ({ sign }) => `/${sign}`,
    )[0],
  advice: (code) => [
    ...findText(code, PRODUCTION, /^\s{0,20}config\.force_ssl = true/m).map(({ source }) => ({
      text: 'HTTPS, without which force_ssl keeps visitors out. Run Enable HTTPS, or turn force_ssl off',
      source,
    })),
    ...findText(code, /^config\/cable\.yml$/, /^(?![^]*reconnect_attempts)[^]*adapter: redis/).map(({ source }) => ({
      text: 'Reconnecting Action Cable after a failover of Redis. Give reconnect_attempts a list of pauses that add up to over a minute',
      source,
    })),
  ],
};
