/** Chooses the version of Python: the one that the project pins, the one that its owner runs, or the newest that its packages support. */
import type { Pin } from '../../core/deploy/project/facts/pins';
import type { PythonFacts } from '../../core/deploy/project/facts/python';
import type { Ranges } from '../../core/deploy/project/facts/pythonPackages';
import { chooseVersion, reaches, type ImageVersion } from '../../core/deploy/project/facts/versions';

/** The default comes first. */
const VERSIONS = ['3.13', '3.12', '3.14', '3.11', '3.10', '3.9', '3.8', '3.15'];
const STEPS = ['3.8', '3.9', '3.10', '3.11', '3.12', '3.13'];

/**
 * The first releases for Python 3.9 to 3.13, by PyPI's wheels for Linux. A frozen list has the age of these common packages, so they also
 * speak for the rare ones beside them.
 */
const FIRST_RELEASES: Readonly<Record<string, readonly string[]>> = {
  aiohttp: ['3.7', '3.8', '3.8.3', '3.9', '3.10.5'],
  asyncpg: ['0.22', '0.24', '0.27', '0.29', '0.30'],
  cffi: ['1.14.3', '1.15', '1.15.1', '1.16', '1.17'],
  greenlet: ['0.4.17', '1.1', '1.1.3', '3.0', '3.1'],
  grpcio: ['1.33.1', '1.41', '1.49.1', '1.59', '1.66.2'],
  httptools: ['0.1.2', '0.3', '0.5', '0.6.1', '0.6.2'],
  lxml: ['4.5.2', '4.6.3', '4.9.1', '4.9.3', '5.3'],
  matplotlib: ['3.3.3', '3.5', '3.6', '3.7.3', '3.9.2'],
  numpy: ['1.19.3', '1.21.2', '1.23.2', '1.26', '2.1'],
  orjson: ['2.2', '3.4.7', '3.7.7', '3.9.3', '3.10.7'],
  pandas: ['1.1.3', '1.3.3', '1.5', '2.1.1', '2.2.3'],
  pillow: ['8.0', '8.3.2', '9.2', '10.0', '10.4'],
  'psycopg-binary': ['0', '0', '3.1.4', '3.1.12', '3.2.2'],
  'psycopg2-binary': ['2.8.6', '2.9.1', '2.9.5', '2.9.9', '2.9.10'],
  'pydantic-core': ['0', '0', '0.7', '2.1.2', '2.20'],
  pyyaml: ['0', '6.0', '6.0', '6.0.1', '6.0.2'],
  'scikit-learn': ['0.24', '1.0.2', '1.1.3', '1.3.1', '1.5.2'],
  scipy: ['1.5.4', '1.7.2', '1.9.2', '1.11.2', '1.14.1'],
  // Older releases of these fail when they are installed or loaded.
  django: ['0', '0', '0', '3.2', '4.1'],
  psycopg2: ['0', '0', '0', '0', '2.9.10'],
  pydantic: ['0', '0', '0', '2.0.2', '2.8'],
  sqlalchemy: ['0', '0', '0', '0', '2.0.31'],
};

/** By version of Python: the first releases that need it. */
const NEEDING_RELEASES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  '3.12': { django: '6.0', numpy: '2.5', scipy: '1.18' },
  '3.11': { numpy: '2.3', pandas: '3.0', scipy: '1.16' },
  '3.10': { django: '5.0', numpy: '2.1', pillow: '12.0', scipy: '1.14' },
};

/** Whether the project keeps a package below this release. */
export const isHeldBelow = (ranges: Ranges, name: string, release: string): boolean =>
  ranges.get(name)?.every((range) => !reaches(range, release)) === true;

function newestSupported(ranges: Ranges): string {
  const isTooNew = (step: number): boolean =>
    Object.entries(FIRST_RELEASES).some(([name, releases]) => isHeldBelow(ranges, name, releases[step] ?? '0'));
  return STEPS.find((_, step) => isTooNew(step)) ?? '3.13';
}

function oldestSupported(ranges: Ranges): string {
  const needs = ([name, release]: [string, string]): boolean =>
    ranges
      .get(name)
      ?.every(
        (range) => /^\s*(?:==|>=|~=|\^)?\s*\d/.test(range) && reaches(range.replace(/>=|~=|\^/, '=='), release),
      ) === true;
  return Object.entries(NEEDING_RELEASES).find(([, releases]) => Object.entries(releases).some(needs))?.[0] ?? '3.8';
}

/** To Python's tools, 3.11 means 3.11.0, but the image 3.11 has a later release. */
const forLatestPatch = (range: string): string =>
  range.replaceAll(/<=(?=\s*3\.\d+(?![\d.]))/g, '<').replaceAll(/>(?=\s*\d)/g, '>=');

/** Poetry and uv refuse a later patch release than the range names. */
function withLastPatch(version: string, range: string): string {
  const limits = [...range.matchAll(/(?:^|==|<=)\s*((3\.\d+)\.\d+)/g)];
  return limits.find(([, , minor]) => minor === version)?.[1] ?? version;
}

export function choosePythonVersion(project: PythonFacts): ImageVersion {
  const isEnforced = project.list?.tool === 'uv' || project.list?.tool === 'poetry';
  const range = forLatestPatch(isEnforced ? project.range.replace(/^(?:== ?)?3\.\d+$/, '$&.0') : project.range);
  const fits = ({ version }: Pin): boolean => version !== undefined && chooseVersion([version], range) !== undefined;
  const exact = /^\s*(?:==\s*)?(3\.\d+)\.\d+\s*$/.exec(range)?.[1];
  const image = chooseMinor(project, range, exact ?? project.pins.find(fits)?.version);
  return {
    ...image,
    version: withLastPatch(image.version, range),
    ignoredPins: project.pins.filter((pin) => !fits(pin)),
  };
}

function chooseMinor({ inUse, ranges }: PythonFacts, range: string, pinned: string | undefined): ImageVersion {
  if (pinned !== undefined) {
    const isVersionMet = pinned.startsWith('3.');
    return { version: isVersionMet ? pinned : '3.13', isVersionMet };
  }
  const allowed = range
    .split('||')
    .map((choice) => `${choice} >=${oldestSupported(ranges)}`)
    .join('||');
  const used = inUse.find(({ version }) => chooseVersion([version], allowed) !== undefined);
  if (used !== undefined) return { version: used.version, isVersionMet: true, reason: { file: used.file } };
  const usual = chooseVersion(VERSIONS, range);
  const version = chooseVersion(STEPS.slice(STEPS.indexOf(newestSupported(ranges))), allowed) ?? usual ?? '3.13';
  return { version, isVersionMet: usual !== undefined, ...(usual && version !== usual && { reason: 'oldPackages' }) };
}
