/** Decides which of Debian's packages an image gets. Compilers take half a minute to install, so most builds begin without them. */
import type { Ranges } from '../../core/deploy/project/facts/pythonPackages';

export interface DebianPackages {
  /** Compilers and headers, which only the build stage has. */
  readonly tools: readonly string[];
  /** What the app loads when it runs. */
  readonly libraries: readonly string[];
}

export const combine = (...all: readonly DebianPackages[]): DebianPackages => ({
  tools: [...new Set(all.flatMap(({ tools }) => tools))],
  libraries: [...new Set(all.flatMap(({ libraries }) => libraries))],
});

const COMPILERS = { tools: ['g++', 'make', 'pkg-config', 'git'], libraries: [] };
const POSTGRES = combine(COMPILERS, { tools: ['libpq-dev'], libraries: ['libpq5'] });
const MYSQL = combine(COMPILERS, { tools: ['libmariadb-dev'], libraries: ['libmariadb3'] });

export const NODE_TOOLS = combine(COMPILERS, { tools: ['python3', 'ca-certificates'], libraries: [] });

/** pip stops at the first package that it can't compile, so a second build gets what the common ones need. */
export const PYTHON_TOOLS = combine(POSTGRES, MYSQL, {
  tools: ['libffi-dev', 'libjpeg-dev', 'libxslt1-dev', 'zlib1g-dev'],
  libraries: ['libjpeg62-turbo', 'libxslt1.1'],
});

/** These are published only as source code, or depend on a package that is. */
const COMPILED_FOR_PYTHON = { psycopg2: POSTGRES, 'django-heroku': POSTGRES, mysqlclient: MYSQL, uwsgi: COMPILERS };

/** WeasyPrint loads these only when it is imported, so no build fails without them. */
const PANGO = ['libpango-1.0-0', 'libpangoft2-1.0-0', 'libharfbuzz-subset0'];

export function chooseDebianForPython(ranges: Ranges): DebianPackages {
  const compiled = Object.entries(COMPILED_FOR_PYTHON).flatMap(([name, needed]) => (ranges.has(name) ? needed : []));
  const loadsLibpq = ranges.has('psycopg') && !ranges.has('psycopg-binary') && !ranges.has('psycopg[binary]');
  const loadsPango = ['weasyprint', 'django-weasyprint', 'flask-weasyprint'].some((name) => ranges.has(name));
  const libraries = [loadsLibpq ? POSTGRES.libraries : [], loadsPango ? PANGO : []].flat();
  return combine(...compiled, { tools: [], libraries });
}

/** `libraries` are those that the app's frameworks load. */
export function chooseDebianForNode(packages: readonly string[], libraries: readonly string[]): DebianPackages {
  const compiled = packages.includes('pg-native') || packages.includes('libpq') ? [NODE_TOOLS, POSTGRES] : [];
  return combine(...compiled, { tools: [], libraries });
}
