/** What the image lacks, and why a package can't be compiled in it. */
import { adviseInstall, findDebianPackage } from './debianPackages';
import { findUnbuiltPackage, RAISE_PIN } from './installRules';
import { inProject, quote, rule, search, type Diagnosis, type Output, type Rule } from './rule';

/** The npm package whose install script has failed, in the words of npm, pnpm, Yarn 1, later Yarns and Bun. */
const FAILED_SCRIPT = [
  /^path \S{0,300}node_modules\/(?<name>[\w@/.-]{1,200})\ncommand failed/m,
  /node_modules\/(?<name>(?:@[\w.-]{1,100}\/)?[\w.-]{1,100}) (?:pre|post)?install: Failed/,
  /^error \S{0,300}node_modules\/(?<name>[\w@/.-]{1,200}): Command failed/m,
  /YN0009: . (?<name>@?[\w/.-]{1,200})@npm:\S{1,60} couldn't be built/,
  /install script from "(?<name>[\w@/.-]{1,200})" exited/,
];

const findPackage = (text: string): string | undefined => findUnbuiltPackage(text) ?? search(text, FAILED_SCRIPT)?.name;

function lacks(name: string, what: string, output: Output): Diagnosis {
  const { text, step } = output;
  const owner = findPackage(text);
  const who = owner === undefined ? `The ${step === undefined ? 'app' : 'step'}` : `The package ${owner}`;
  // Such a package is meant to come compiled, so a compiler would only lead to the next error.
  if (owner?.endsWith('-binary')) return { cause: `${who} has no build for this Python.`, nextStep: RAISE_PIN };
  return { cause: `${who} needs ${what}, which the image lacks.`, nextStep: adviseInstall(name, output) };
}

const NOT_FOUND = [
  /\b(?:sh|bash|[\w-]{1,60}\.sh): (?:(?:line )?\d{1,5}: )?(?:exec: (?:line \d{1,5}: )?)?(?<name>[\w@+./-]{1,200}): (?:command )?not found/,
  /exec: \\?"(?<name>[\w+./-]{1,200})\\?": executable file not found/,
  /\benv: ['‘]?(?<name>[\w+.-]{1,100})['’]?: No such file/,
  /(?:Failed to spawn: `|[Cc]ommand not found: |\bspawn(?:Sync)? (?=\S{1,100} ENOENT))(?<name>[\w+./-]{1,100})/,
];

function explainCommand(name: string, output: Output): Diagnosis {
  if (findDebianPackage(name) !== undefined) return lacks(name, name, output);
  const place = output.step === undefined ? 'in the last stage of the Dockerfile' : 'before that line';
  return {
    cause: `The command ${name} was not found.`,
    nextStep: name.includes('/')
      ? 'Check that the image has this file, and the program that its first line names.'
      : `Add its package to the dependencies that the Dockerfile installs, or install it ${place}.`,
  };
}

const COMPILER_ERROR = /^.{1,300}?:\d{1,7}(?::\d{1,5})?: (?:fatal )?error: (?<detail>.{1,300})/m;

const unbuiltPackage: Rule = ({ text, crash }) => {
  const name = findPackage(text);
  if (name === undefined) return undefined;
  const error = search(text, [COMPILER_ERROR])?.detail ?? crash?.error;
  const said = error === undefined ? '' : `: ${quote(error)}`;
  const isPython = findUnbuiltPackage(text) !== undefined;
  if (!isPython && !text.includes('gyp ERR! build error'))
    return {
      cause: `The install script of ${name} failed${said}.`,
      nextStep: 'Read its output, or try a newer version of it.',
    };
  return {
    cause: `The package ${name} has no build for this ${isPython ? 'Python' : 'Node'}, and building it from source failed${said}.`,
    nextStep: RAISE_PIN,
  };
};

export const NATIVE_RULES: readonly Rule[] = [
  rule([/fatal error: '?(?<name>[\w+./-]{1,200}\.h\w{0,2})(?:: No such file|' file not found)/], ({ name }, output) =>
    // A header that Python itself has dropped is in no package.
    /^(?:longintrepr|code|eval)\.h$/.test(name) ? undefined : lacks(name, `the header ${name}`, output),
  ),
  rule(
    [
      /(?:error: command|unable to execute) '(?<name>[\w+./-]{1,100})'(?: failed)?: No such file/,
      /error: \[Errno 2\] No such file or directory: '(?<name>gcc|g\+\+|cc|c\+\+)'/,
      /Unknown compiler\(s\): \[\['(?<name>[\w+]{1,20})'/,
      /linker `(?<name>cc)` not found/,
      /\bmake(?:\[\d\])?: (?<name>[\w+-]{1,40}): (?:No such file|Command not found)/,
      /gyp ERR! stack Error: not found: (?<name>make)/,
      /Could not find any (?<name>Python) installation to use/,
      /Cannot find command '(?<name>git)'/,
      /(?<name>Git) executable not found/,
      /^syscall spawn (?<name>git)$/m,
      /Error: (?<name>pg_config) executable not found/,
      /C compiler "(?<name>gcc)" not found/,
    ],
    ({ name }, output) => lacks(name.toLowerCase(), name, output),
  ),
  // Build scripts also try programs that they can do without, but a failed one has not done without a program that we know.
  rule(NOT_FOUND, ({ name }, output) =>
    findPackage(output.text) !== undefined && findDebianPackage(name) !== undefined
      ? lacks(name, name, output)
      : undefined,
  ),
  rule(
    [
      /Command 'pkg-config --exists (?<name>[\w.+-]{1,60})' returned non-zero/,
      /(?:Package|No package|Dependency) ['"](?<name>[\w.+-]{1,60})['"](?:, required by '[^']{1,60}',)? (?:not )?found/,
      /The headers or library files could not be found for (?<name>\w{1,40})/,
      /make sure the (?<name>libxml2) and libxslt development packages/,
    ],
    ({ name }, output) =>
      findPackage(output.text) === undefined ? undefined : lacks(name, `the development files of ${name}`, output),
  ),
  unbuiltPackage,
  rule(
    [/version [`'](?<name>(?:GLIBC|GLIBCXX|CXXABI)_[\d.]{1,12})' not found \(required by (?<place>[^\s)]{1,300})\)/],
    ({ name, place }) => ({
      cause: `The file ${inProject(place)} needs ${name}, but the image's system libraries are older.`,
      nextStep:
        'Change each FROM line to an image of a newer Debian, such as one with "trixie" in its tag, or use an older version of that package.',
    }),
  ),
  rule([/SCRAM authentication requires libpq version 10/], () => ({
    cause: "The app's PostgreSQL client is too old to log in to the database.",
    nextStep: 'Raise its version. On Arm processors, psycopg2-binary must be 2.9.6 or later.',
  })),
  rule(
    [
      /(?<name>\blib[\w+.-]{1,100}): cannot open shared object file/,
      /Error loading shared library (?<name>lib[\w+.-]{1,100}): No such file/,
    ],
    ({ name }, output) => lacks(name, `the library ${name}`, output),
    'end',
  ),
  // These packages of Python look for their library themselves.
  rule(
    [
      /failed to find lib(?<name>magic)/,
      /lib(?<name>pq) library not found/,
      /Could not find the (?<name>GDAL|GEOS) library/,
      /Unable to find (?<name>\w{1,40}) shared library/,
    ],
    ({ name }, output) => lacks(`lib${name}.so`, `the library lib${name.toLowerCase()}`, output),
    'end',
  ),
  rule(
    [
      /x509: certificate signed by unknown authority|server certificate verification failed\. CAfile: none|error setting certificate/,
    ],
    (_, output) => ({
      cause: "A server's certificate could not be verified, probably because the image has no root certificates.",
      nextStep: adviseInstall('root certificates', output),
    }),
    'end',
  ),
  rule(NOT_FOUND, ({ name }, output) => explainCommand(name, output), 'end'),
];
