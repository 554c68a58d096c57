/** What is wrong with the app's own code, its imports or its commands. */
import {
  at,
  CORRECT,
  inProject,
  quote,
  READ_ON,
  rule,
  type Diagnosis,
  type Found,
  type Output,
  type Rule,
} from './rule';
import { PLACEHOLDER_MARK } from '../../model/apps/buildVariables';

/** The modules that each version of Python, or its image, no longer has. */
const REMOVED_MODULES = [
  ['3.12', '3.11', /^(?:pkg_resources|distutils|imp|asyncore|asynchat|smtpd)$/],
  [
    '3.13',
    '3.12',
    /^(?:aifc|(?:py)?audioop|cgi|cgitb|chunk|crypt|imghdr|lib2to3|mailcap|nntplib|pipes|sndhdr|sunau|telnetlib|uu|xdrlib)$/,
  ],
] as const;

const CHECK_FILE =
  'Check the path, also its upper and lower case, and that neither .dockerignore nor git leaves the file out.';

const importedBy = (place = ''): string => (place === '' ? '' : `, which ${inProject(place)} imports,`);

/** The last place of a traceback in the project may only call the library that imports the module. */
const neededAt = (place = ''): string => (place === '' ? '' : `, which is needed at ${inProject(place)},`);

function explainPythonModule({ name }: Found, { crash }: Output): Diagnosis {
  const [since, before] = REMOVED_MODULES.find(([, , names]) => names.test(name.split('.')[0] ?? '')) ?? [];
  if (since === undefined)
    return {
      cause: `The Python module ${name}${neededAt(crash?.place)} was not found.`,
      nextStep: `Add its package if the project's requirements lack it. If they have it, the command runs outside their environment, and may need "uv run" or "poetry run" before it. If the module is your own, check its name and its folder.`,
    };
  const library = crash?.library;
  // Newer versions of setuptools lack it, whatever the version of Python.
  const other =
    name === 'pkg_resources' ? 'add "setuptools<81" to the requirements' : `change the FROM line to Python ${before}`;
  return {
    cause: `${library === undefined ? 'The app' : `The package ${library}`} imports ${name}, which Python's image has lacked since ${since}.`,
    nextStep: `${library === undefined ? 'Replace that import' : "Raise that package's version"}, or ${other}.`,
  };
}

function explainImport({ name, place }: Found, { step }: Output): Diagnosis {
  const importer = importedBy(place);
  if (name.endsWith('.node'))
    return {
      cause: `The compiled module ${name.slice(name.lastIndexOf('/') + 1)} is missing, so its package's install script has not run.`,
      nextStep: 'Allow that script. With pnpm, run "pnpm approve-builds" in the project.',
    };
  // "@/" and "~/" are the usual aliases for the project's own folder.
  if (/^(?:[./#$]|[@~]\/)/.test(name))
    return {
      cause: `The file ${name.startsWith('/') ? inProject(name) : name}${importer} was not found.`,
      nextStep: step === undefined ? `${CHECK_FILE} If a build makes it, the Dockerfile must run that.` : CHECK_FILE,
    };
  return {
    cause: `The module ${name}${importer} was not found.`,
    nextStep: `Add its package to "dependencies" in package.json${step === undefined ? ', not to "devDependencies"' : ''}.`,
  };
}

export const CODE_RULES: readonly Rule[] = [
  rule(
    [/^\S{0,100}\/pkg\/mod\/(?<name>[^\s@]{1,200}@v[^\s/]{1,80})\/\S{1,300}\.go:\d{1,7}:\d{1,5}: (?<detail>.{1,300})/m],
    ({ name, detail }) => ({
      cause: `The module ${name} does not compile with the image's Go: ${quote(detail)}.`,
      nextStep: 'Update that module with "go get", or change the FROM line to the version of Go that you use yourself.',
    }),
  ),
  rule(
    [
      /^(?<place>[\w@./()[\]-]{1,300}\(\d{1,7}),\d{1,5}\): error (?<detail>TS\d{1,6}: .{1,300})/m,
      /^(?<place>\S{1,300}:\d{1,7}):\d{1,5} - error (?<detail>TS\d{1,6}: .{1,300})/m,
      /^(?<place>\S{1,300}:\d{1,7}):\d{1,5}\nType error: (?<detail>.{1,300})/m,
      // Next.js runs ESLint in its build.
      /^(?<place>\.\/\S{1,300})\n(?:\d.{1,300} Warning: .{1,400}\n){0,20}\d{1,7}:\d{1,5} {2}Error: (?<detail>.{1,300})/m,
      /^(?<place>\S{1,300}\.go:\d{1,7}):\d{1,5}: (?<detail>.{1,300})/m,
      /^(?<place>\S{1,300}:\d{1,7}):\d{1,5}: (?:ERROR|error): (?<detail>.{1,300})/m,
      /\[ERROR\] (?<detail>.{1,300})\n {1,8}(?<place>\S{1,300}:\d{1,7}):\d{1,5}:$/m,
      /^error(?:\[E\d{1,5}\])?: (?<detail>.{1,300})\n {1,8}--> (?<place>\S{1,300}:\d{1,7}):/m,
    ],
    ({ place, detail }) => ({
      cause: `The code does not compile${at(place.replace(/\((?=\d+$)/, ':'))}: ${quote(detail)}.`,
      nextStep: CORRECT,
    }),
  ),
  rule(
    [
      /(?:Could not resolve|failed to resolve import) ["'](?<name>[^"'\s]{1,300})["'] (?:from|in) "?(?<place>[^"\s]{1,300})/,
      // webpack has the same words for a warning.
      /(?:^ERROR|Failed to compile|build failed)[^]{0,600}?Module not found: (?:Error: )?Can't resolve '(?<name>[^'\s]{1,300})'/m,
    ],
    explainImport,
  ),
  rule(
    [
      /(?:Error|error).{0,40}: Cannot find (?:module|package) ['"](?<name>[^'"\s]{1,300})['"](?:(?: imported from |\nRequire stack:\n- )(?<place>\S{1,300}))?/,
    ],
    explainImport,
    'end',
  ),
  rule([/Could not locate the bindings file\. Tried:\n.{0,10}?(?<name>\/\S{1,300}\.node)/], explainImport, 'end'),
  rule(
    [/(?:Error(?: while finding module.{1,200}Error)?|\bpython[\d.]{0,5}): No module named '?(?<name>[\w.]{1,200})/],
    explainPythonModule,
    'end',
  ),
  rule(
    [
      /Error loading ASGI app\. (?<detail>.{1,300})/,
      /(?<detail>Failed to find (?:attribute|application).{1,300})/,
      /^Error: (?<detail>Could not (?:import|locate a Flask application).{1,300})/m,
      /python[\d.]{0,5}: (?<detail>can't open file '[^']{1,300}')/,
      /(?<detail>(?:Missing script:|Couldn't find a script named|error Command|Script not found) "[^"]{1,100}"(?: not found)?)/,
    ],
    ({ detail }) => ({
      cause: `The command names something that the project does not have: ${quote(detail)}.`,
      nextStep: 'Correct the command in the Dockerfile, the Procfile or App Settings.',
    }),
    'end',
  ),
  rule([/Error occurred prerendering page "(?<name>[^"]{1,200})"/], ({ name }, { text }) => {
    if (!text.includes(PLACEHOLDER_MARK)) return undefined;
    return {
      cause: `Next.js renders the page ${quote(name)} during the build, which has no database and only placeholders for variables.`,
      nextStep: `Add "export const dynamic = 'force-dynamic'" to that page, or use getServerSideProps in the Pages Router.`,
    };
  }),
  rule([/The promise rejected with the reason (?<detail>.{1,300})/], ({ detail }) => ({
    cause: `A promise was rejected with ${quote(detail.replaceAll('"', ''))}, and nothing handles that.`,
    nextStep: READ_ON,
  })),
  rule([/System check identified some issues:\n(?:ERRORS|CRITICALS):\n(?<detail>.{1,400})/], ({ detail }) => ({
    cause: `Django's system check reports ${quote(detail)}.`,
    nextStep: 'Correct that. "python manage.py check" shows the same errors on your computer.',
  })),
  rule(
    [
      /(?:sh|exec)(?:: (?:line )?\d{1,5})?(?:: exec)?: (?<name>[\w./-]{1,200}): Permission denied/,
      /exec:? \\?"?(?<name>[\w./-]{1,200})\\?"?: permission denied/,
    ],
    ({ name }) => ({
      cause: `The file ${name} is not executable.`,
      nextStep: 'Run "chmod +x" on it in the Dockerfile, or "git update-index --chmod=+x" in the project.',
    }),
    'end',
  ),
  rule(
    [
      /(?:EACCES: permission denied|EROFS: read-only file system), \w{1,20} '(?<name>[^']{1,300})'/,
      /\[Errno (?:13|30)\] (?:Permission denied|Read-only file system): '(?<name>[^']{1,300})'/,
      /\b(?:open|mkdir) (?<name>\S{1,300}): (?:permission denied|read-only file system)/,
      /cannot (?:create|touch)(?: directory| regular file)? ['‘]?(?<name>[^\s'’]{1,300})['’]?: Permission denied/,
    ],
    ({ name }, { crash }) => ({
      cause: `The image's user was denied access to ${quote(name)}${at(crash?.place)}.`,
      nextStep: 'Use a folder that this user owns, such as /tmp, or give it the path with chown in the Dockerfile.',
    }),
    'end',
  ),
];
