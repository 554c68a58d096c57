import type { Outline } from '../facts/folder';
import type { GoFacts } from '../facts/go';
import { findPort } from './ports';
import type { Code } from '../../core/deploy/project/facts/code';
import { recognize } from '../../core/deploy/project/frameworks/frameworks';
import { findStore } from '../../core/deploy/project/frameworks/libraries';
import { findGoMigrations, type GoMigrations } from './goMigrations';

export interface GoRecipe {
  readonly kind: 'go';
  /** Such as `1.26`. */
  readonly version: string;
  /** The folder of the program that serves. */
  readonly main: string;
  /** The Procfile's command, which calls the programs by their own names. */
  readonly web: string | undefined;
  /** The modules can be downloaded before the code is copied, so that the next build keeps them. */
  readonly downloadsFirst: boolean;
  readonly hasCCode: boolean;
  /** Its pages are compiled to Go files, which git usually ignores. */
  readonly usesTempl: boolean;
  readonly loadsEnvFile: boolean;
  readonly port: number;
  readonly migrations: GoMigrations | undefined;
}

/** These also build without a C compiler, and then fail when the app calls them. */
const NEEDS_C = /mattn\/go-sqlite3|go-sqlcipher|gorm\.io\/driver\/sqlite/;

/** The first program that serves requests, or is named like one that does. */
const chooseProgram = ({ programs }: GoFacts) =>
  programs.find(({ texts }) => texts.some((text) => text.includes('ListenAndServe'))) ??
  programs.find(({ folder }) => /server|web|api|app/.test(folder)) ??
  programs[0];

/** Before this version, go.mod could name an older Go than its modules need. */
const OLDEST_MINOR = 21;

/** The newest Go does not compile every older module, and its tag moves twice a year. */
function chooseGoVersion({ module }: GoFacts): string {
  const minorAfter = (keyword: string): number =>
    Number(new RegExp(String.raw`^${keyword}[ \t]+(?:go)?1\.(\d{1,3})`, 'm').exec(module)?.[1] ?? 0);
  return `1.${Math.max(minorAfter('toolchain'), minorAfter('go'), OLDEST_MINOR)}`;
}

export function chooseGo({ go, names, web }: Outline, code: Code): GoRecipe | undefined {
  const main = go && chooseProgram(go);
  if (go === undefined || main === undefined) return undefined;
  const hasLocalModules = names.has('vendor') || /=>\s*\./.test(go.module);
  return {
    kind: 'go',
    version: chooseGoVersion(go),
    main: main.folder,
    web,
    downloadsFirst: names.has('go.sum') && !hasLocalModules,
    hasCCode: NEEDS_C.test(go.module) || main.texts.some((text) => text.includes('import "C"')),
    usesTempl: /^[ \t]*(?:require )?github\.com\/a-h\/templ v/m.test(go.module),
    loadsEnvFile: go.module.includes('/godotenv '),
    port: findPort([web ?? '', ...main.texts], 8080),
    migrations: findStore(code, recognize(code))?.kind === 'postgres' ? findGoMigrations(go.sql, code) : undefined,
  };
}
