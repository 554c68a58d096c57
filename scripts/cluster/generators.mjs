/** Projects as their official generators make them, with a lock file. Their packages are downloaded, because the rig has no route outside. */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { cached } from '../base/cache.mjs';

/** Each makes the folder `app`. `adds` is what the page in test/fixtures/generated needs. */
const GENERATORS = {
  svelte: {
    words: `sv@0.17.1 create app --template minimal --types ts --no-install --add drizzle=database:postgresql+postgresql:postgres.js+docker:yes sveltekit-adapter=adapter:node`,
  },
  t3: { words: 'create-t3-app@7.40.0 app --CI --noGit --noInstall --drizzle --trpc --appRouter --dbProvider postgres' },
  next: {
    words: 'create-next-app@16.4.3 app --ts --app --empty --no-tailwind --no-eslint --skip-install --disable-git --yes',
    adds: ['pg@8', 'knex@3'],
  },
  nest: {
    words: '@nestjs/cli@12.0.15 new app --skip-install --skip-git -p npm',
    adds: ['@nestjs/typeorm', 'typeorm', 'pg@8'],
  },
};

/** npm takes no version that is newer, so a new release can't change a test. */
const BEFORE = '2026-12-29';

function generate(name, { words, adds = [] }) {
  return cached(`generated-${name}`, [words, ...adds, BEFORE], (folder) => {
    console.log(`Generating the project "${name}" (once) …`);
    // Outside this checkout, whose .npmrc and repository a generator would find.
    const home = fs.mkdtempSync(path.join(os.tmpdir(), 'deis-generated-'));
    const own = Object.entries(process.env).filter(([key]) => !/^npm_config_(?:legacy|local|user_agent)/i.test(key));
    const env = {
      ...Object.fromEntries(own),
      CI: 'true',
      npm_config_before: BEFORE,
      npm_config_ignore_scripts: 'true',
    };
    const run = (cwd, program, ...args) => execFileSync(program, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
    try {
      run(home, 'npx', '--yes', ...words.split(' '));
      const options = [
        '--include=dev',
        '--no-audit',
        '--omit-lockfile-registry-resolved',
        '--cache',
        path.join(folder, 'cache'),
      ];
      run(path.join(home, 'app'), 'npm', 'install', ...options, ...adds);
      fs.cpSync(path.join(home, 'app'), path.join(folder, 'app'), {
        recursive: true,
        filter: (file) => !file.endsWith('node_modules'),
      });
    } finally {
      execFileSync('rm', ['-rf', home]);
    }
  });
}

/** Gives a folder with `app` and `cache` for each project that `needs` names. */
export const prepareGenerated = (needs) =>
  Object.fromEntries(
    Object.entries(GENERATORS).flatMap(([name, generator]) =>
      needs.includes(name) ? [[name, generate(name, generator)]] : [],
    ),
  );
