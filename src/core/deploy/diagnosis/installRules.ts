/** Why a package manager can't choose or download the packages. */
import { quote, rule, search, type Diagnosis, type Found, type Output, type Rule } from './rule';

/** Each lock file, the command that renews it, and what its tool says when it is out of date. */
const LOCK_FILES = [
  ['package-lock.json', 'npm install', /`npm ci` can only install packages when your package\.json and/],
  ['pnpm-lock.yaml', 'pnpm install', /ERR_PNPM_(?:OUTDATED_LOCKFILE|LOCKFILE_MISSING_DEPENDENCY)/],
  ['yarn.lock', 'yarn install', /Your lockfile needs to be updated|The lockfile would have been modified/],
  ['bun.lock', 'bun install', /lockfile had changes, but lockfile is frozen/],
  ['uv.lock', 'uv lock', /The lockfile at `uv\.lock` needs to be updated/],
  ['poetry.lock', 'poetry lock', /pyproject\.toml changed significantly since poetry\.lock/],
  ['Pipfile.lock', 'pipenv lock', /Your Pipfile\.lock \(?\w{0,80}\)? ?is out of date/],
  ['go.sum', 'go mod tidy', /missing go\.sum entry/],
  ['go.mod', 'go mod tidy', /updates to go\.mod needed/],
] as const;

/** `pip freeze` lists these on Windows or on a Mac. No message of pip says that they are for one system. */
const PYTHON_PLATFORMS = [
  [
    /^(?:pywin32|pypiwin32|pywinpty|windows[-_]curses|twisted[-_]iocpsupport|python[-_]magic[-_]bin|winrt|winsdk)\b/i,
    'Windows',
    'win32',
  ],
  [/^(?:pyobjc|tensorflow[-_](?:macos|metal))\b/i, 'macOS', 'darwin'],
] as const;

const NO_DISTRIBUTION = [
  /No matching distribution found for (?<name>[\w.-]{1,100})(?<detail>\S{0,100})/,
  /Distribution `(?<name>[\w.-]{1,100})(?<detail>==[\w.+]{1,40})[^`]{0,300}` can't be installed because/,
  /Unable to find installation candidates for (?<name>[\w.-]{1,100})/,
  /(?:Because|And because) (?<name>[\w.-]{1,100})(?<detail>==[\w.+]{1,40}) has no wheels/,
];

/** The Python package that could not be built from its source, unless that is the project itself. */
export function findUnbuiltPackage(text: string): string | undefined {
  // Older versions of pip say only what they were working on.
  const current = text.includes('subprocess-exited-with-error')
    ? [...text.matchAll(/^(?:Collecting ([\w.-]{1,100})|Processing |Obtaining )/gm)].at(-1)?.[1]
    : undefined;
  const { name = current, detail } =
    search(text, [
      /(?:Failed building wheel for |Failed to (?:download and )?build ['`])(?<name>[\w.-]{1,100})(?<detail> @ file:|:\/\/)?/,
      /not a problem with poetry[^]{0,100}? with (?<name>[\w.-]{1,100}) \(/,
    ]) ?? {};
  const isProject =
    Boolean(detail) ||
    (/^(?:Processing|Obtaining) (?:\.|\/app|file:)/m.test(text) && !text.includes(`Collecting ${name ?? ''}`));
  return isProject ? undefined : name;
}

const otherPlatform: Rule = ({ text }) => {
  const name = search(text, NO_DISTRIBUTION)?.name ?? findUnbuiltPackage(text) ?? '';
  const [, system, marker] = PYTHON_PLATFORMS.find(([names]) => names.test(name)) ?? [];
  return (
    system && {
      cause: `The package ${name} exists only for ${system}, and the app runs on Linux.`,
      nextStep: `Remove it from the requirements, or end its line with: ; sys_platform == "${marker}"`,
    }
  );
};

/** pip lists the versions that it has passed over. A range with an upper limit may also mean that the image's Python is too new. */
const PASSED_OVER =
  / ([\d.]{1,30}) Requires-Python (?:<4[.0]{0,4}, ?)?>= ?(3\.\d{1,2})(?:\.0)?(?:, ?<4[.0]{0,4})?(?:;|$)/gm;

const withoutZeros = (version = ''): string => version.replace(/(?:\.0){1,3}$/, '');

const needsPython = (requirement: string, python: string): Diagnosis => ({
  cause: `The package ${requirement} needs Python ${python} or later, but the image has an older one.`,
  nextStep: `Change each FROM line of Python to ${python} or later, or use an older version of the package.`,
});

const laterPython = rule(NO_DISTRIBUTION, ({ name, detail }, { text }) => {
  const wanted = withoutZeros(/[=>~]=(\d{1,10}(?:\.\d{1,10}){0,4})/.exec(detail)?.[1]);
  const python = [...text.matchAll(PASSED_OVER)].find(([, version]) => withoutZeros(version) === wanted)?.[2];
  return python === undefined ? undefined : needsPython(`${name}${detail}`, python);
});

function explainVersion({ name, detail }: Found, { text }: Output): Diagnosis {
  const cause = `The project or one of its packages needs the version ${quote(detail)} of ${name}, but the image has another.`;
  const minor = /(?:^|[<=]= ?)3\.(\d{1,2})(?![\d.])/.exec(detail)?.[1];
  // For Python's tools, 3.11.7 is above "<=3.11".
  if (minor !== undefined && new RegExp(String.raw`Python(?: version|:)? \(?3\.${minor}\.[1-9]`).test(text))
    return {
      cause,
      nextStep: `That range ends at 3.${minor}.0. Make it end with "<3.${Number(minor) + 1}" in pyproject.toml, and renew the lock file.`,
    };
  return {
    cause,
    nextStep: 'Change the FROM line to a version that fits, or change the version that the project asks for.',
  };
}

const BRING_GO_FILES =
  'generate its files in the Dockerfile, or check that neither .dockerignore nor git leaves them out.';

export const RAISE_PIN = 'Raise its pinned version, or change the FROM line to the version that you use yourself.';

/** npm prints its reasons above a hundred lines of help. */
function quoteNpm(text: string): string {
  const reasons = text.match(/^(?:Missing: .{1,200} from lock file|Invalid: lock file's .{1,300})$/gm);
  return reasons === null ? '' : `: ${quote(reasons.slice(0, 3).join('; '))}`;
}

export const INSTALL_RULES: readonly Rule[] = [
  ...LOCK_FILES.map(([file, command, message]) =>
    rule([message], (_, { text }) => ({
      cause: `The file ${file} is out of date${quoteNpm(text)}.`,
      nextStep: `Run "${command}" in the project, and deploy the changed file with it.`,
    })),
  ),
  rule(
    [/The `npm ci` command can only install with an existing/, /ERR_PNPM_NO_LOCKFILE/, /Unable to find lockfile at/],
    () => ({
      cause: 'The lock file is missing.',
      nextStep: 'Install the packages in the project to write it. Check that neither .dockerignore nor git ignores it.',
    }),
  ),
  rule([/ERR_PNPM_LOCKFILE_(?:CONFIG_MISMATCH|BREAKING_CHANGE)/], () => ({
    cause: 'The file pnpm-lock.yaml was written with other settings or another version of pnpm.',
    nextStep: 'Run "pnpm install" in the project, and name your version of pnpm in the Dockerfile.',
  })),
  // Go's words are the same for a package of another module and for one of the project's own that has no files.
  rule([/no required module provides package (?<name>[\w./~-]{1,200})/], ({ name }) => ({
    cause: `The build lacks the Go package ${name}.`,
    nextStep: `If it is a folder of this project, ${BRING_GO_FILES} If it is of another module, run "go mod tidy".`,
  })),
  rule([/package (?<name>[\w./~-]{1,200}) is not in (?:std|GOROOT)/], ({ name }) => ({
    cause: `The build lacks the Go package ${name}.`,
    nextStep: `If it is a folder of this project, ${BRING_GO_FILES} If it is part of a later Go, change the FROM line.`,
  })),
  otherPlatform,
  rule([/Unsupported platform for (?<name>[\w@/.-]{1,200}): wanted/], ({ name }) => ({
    cause: `The package ${name} is for another operating system or processor.`,
    nextStep: 'Remove it from package.json, or move it to optionalDependencies.',
  })),
  // A package manager without a network goes on to say that the package does not exist.
  rule(
    [
      /Retrying \(Retry\(total=0.{0,300}?(?<detail>Temporary failure in name resolution|Name or service not known|Network is unreachable|Connection refused|timed out|certificate verify failed)/,
      /^code (?<detail>ENOTFOUND|EAI_AGAIN|ETIMEDOUT|ECONNRESET|ECONNREFUSED|SELF_SIGNED_CERT_IN_CHAIN|UNABLE_TO_GET_ISSUER_CERT_LOCALLY)$/m,
      /(?<detail>ERR_PNPM_META_FETCH_FAIL)/,
      /^(?:go: |\S{1,200}\.go:).{1,500}?: (?<detail>dial tcp.{1,200})/m,
      /(?:Failed to fetch|Request failed after)[^]{0,800}?(?<detail>dns error|tcp connect error|operation timed out)/,
      /^[EW]: Failed to fetch \S{1,300} {1,4}(?<detail>(?:Temporary failure|Could not|Unable to connect).{1,100})/m,
    ],
    ({ detail }) => ({
      cause: `The packages could not be downloaded: ${quote(detail)}.`,
      nextStep: "Check the node's network and the registry's address, and try again.",
    }),
  ),
  rule(
    [
      /go\.mod requires (?<name>go) (?<detail>>= [\d.]{1,20})/,
      /^go: \S{1,300} requires (?<name>go) (?<detail>>= [\d.]{1,20})/m,
      /The engine "(?<name>node)" is incompatible with this module\. Expected version "(?<detail>[^"]{1,60})"/,
      /ERR_PNPM_UNSUPPORTED_ENGINE[^]{0,100}?Your (?<name>Node) version is incompatible[^]{0,300}?Expected version: (?<detail>.{1,60})/,
      /^code EBADENGINE$[^]{0,600}?Required: \{"(?<name>node)":"(?<detail>[^"]{1,60})"/m,
      /requires a different (?<name>Python): [\d.]{1,20} not in '(?<detail>[^']{1,60})'/,
      /No interpreter found for (?<name>Python) (?<detail>\S{1,60})/,
      /incompatible with the project's (?<name>Python) requirement: `(?<detail>[^`]{1,60})`/,
      /(?<name>Python) version \S{1,30} is not (?:supported|allowed) by the project \((?<detail>[^)]{1,60})\)/,
      /(?<name>Python) (?<detail>[\d.]{1,20}) was not found on your system/,
    ],
    explainVersion,
  ),
  laterPython,
  rule(
    [/does not satisfy\s{1,9}Python>=(?<detail>3\.\d{1,2})\s{1,9}and\s{1,9}(?<name>[\w.=<>-]{1,140})\s{1,9}depends/],
    ({ name, detail }) => needsPython(name, detail),
  ),
  rule(NO_DISTRIBUTION, ({ name, detail }, { text }) => {
    if (text.includes('(from versions: none)') && !text.includes('Requires-Python'))
      return {
        cause: `No version of ${name} was found for Linux and this Python.`,
        nextStep: 'Check its name. Remove it if it is for another system, or change the version in the FROM line.',
      };
    // pip lists the versions that it has passed over.
    return text.includes('No matching distribution') && !text.includes(` ${detail.replace('==', '')} Requires-Python`)
      ? {
          cause: `The package ${name}${detail} does not exist, or has no build for this Python.`,
          nextStep:
            'Pin a version that the output lists, or change the version in the FROM line. If the code does not use the package, remove it.',
        }
      : { cause: `The package ${name}${detail} has no build for this Python on Linux.`, nextStep: RAISE_PIN };
  }),
  rule(
    [
      /No matching version found for (?<name>[\w@/.^~<>=*-]{0,200}[\w*])/,
      /^404 {1,2}(?:The requested resource )?'(?<name>[\w@/.^~*-]{1,200})' (?:is not in|could not be found)/m,
      /^(?<name>[\w@/.-]{1,200}) is not in the npm registry/m,
      /ERR_PNPM_FETCH_404\W{1,9}GET \S{1,300}?\/(?<name>(?:@[\w.-]{1,100}\/)?[\w.-]{1,100})\/-\//,
      /Couldn't find any versions for "(?<name>[\w@/.-]{1,200})"/,
      /YN00(?:35|82): . (?<name>[\w@/.:^~-]{1,200}): (?:Package not found|No candidates found)/,
      /No version matching "[^"]{1,60}" found for specifier "(?<name>[\w@/.-]{1,200})"/,
      /Because (?<name>[\w.-]{1,100}) was not found in the package registry/,
      /Because there is no version of (?<name>[\w.=-]{1,140})/,
      /^go: (?<name>[\w@/.+-]{1,200}): (?:reading \S{1,400} 4\d\d|invalid version)/m,
    ],
    ({ name }) => ({
      cause: `The registry does not have ${name}.`,
      nextStep: "Check its name and its version. For a private package, give the build the registry's login.",
    }),
  ),
  rule([/^code E40[13]$/m, /ERR_PNPM_FETCH_40[13]/, /YN0041: /], () => ({
    cause: 'The package registry has refused the download.',
    nextStep:
      'Give the build its token: list that under "Build-time variables" in App Settings, and mount it as a secret.',
  })),
  rule([/^Could not resolve dependency:\n(?<detail>peer.{1,300})/m], ({ detail }) => ({
    cause: `The packages ask for versions that conflict: ${quote(detail)}.`,
    nextStep: "Choose versions that fit each other, or add --legacy-peer-deps to npm's command in the Dockerfile.",
  })),
  rule(
    [
      /^The conflict is caused by:\n(?<detail>.{1,200}\n.{1,200})/m,
      /No solution found when resolving.{0,100}\n\W{0,10}(?<detail>[^]{1,400})/,
      /^(?<detail>Because [^]{1,400}?), version solving failed/m,
    ],
    ({ detail }) => ({
      cause: `The packages ask for versions that conflict: ${quote(detail.replace(/\n {4}(?=\S)/, '; '))}.`,
      nextStep: 'Change or remove the pinned version of one of them.',
    }),
  ),
  rule(
    [/Could not install packages due to an OSError: \[Errno 2\] No such file or directory: '(?<name>[^']{1,300})'/],
    ({ name }) => ({
      cause: `A requirement points to ${quote(name)}, which the build does not have.`,
      nextStep: 'Replace that path with a version. "pip list --format=freeze" writes a list without paths.',
    }),
  ),
  rule(
    [
      /^E: The repository .{1,300} (?:does not have|no longer has) a Release file/m,
      /^E: Release file for \S{1,300} is expired/m,
      // In a release that is still supported, a missing file only means that apt's lists are old.
      /^Err:\d{1,4} \S{1,300} (?:jessie|stretch|buster|bullseye)\b.{0,300}\n {1,4}404 /m,
      /^E: Failed to fetch \S{1,300}deb(?:8|9|10|11)u\S{1,100} {1,4}404 /m,
    ],
    () => ({
      cause: "One of apt's repositories is no longer served, as happens when a release of Debian is archived.",
      nextStep:
        'Change the FROM line to an image of a newer Debian, such as one with "trixie" in its tag. That may need a newer version of the language.',
    }),
  ),
  rule(
    [
      /^E: Unable to locate package (?<name>[\w.+-]{1,100})/m,
      /^E: Package '(?<name>[\w.+-]{1,100})' has no installation/m,
    ],
    ({ name }, { step }) => ({
      cause: `The package ${name} was not found by apt.`,
      nextStep: step?.hasBuildPackages
        ? 'Correct its name in BUILD_PACKAGES in the Dockerfile.'
        : 'Check its name in this release of Debian, and run "apt-get update" first in the same step.',
    }),
  ),
  rule([/^E: (?<detail>.{1,300})/m], ({ detail }) => ({
    cause: `The error of apt is ${quote(detail)}.`,
    nextStep: 'Correct the packages that this step installs, or try again later.',
  })),
];
