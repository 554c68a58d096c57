/** Notes each suite's outcome with a hash of what it has tested, so that a release repeats only what has changed since. */
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shared/root.mjs';
import { listFiles } from './history.mjs';
import { addUp } from './results.mjs';
import { isCovered, isIn, SUITES } from './suites.mjs';

const FILE = 'test-results/outcomes.txt';
const SHIPPED = ['src', 'practice/src', 'media/sample', 'scripts/build', 'package.json', 'package-lock.json'];

/** The shipped code, what the suite covers, its tests, and the helpers and fixtures that those name. */
function findInputs(suite, files, read) {
  const inputs = new Set(
    [...files].filter((file) => SHIPPED.some((place) => isIn(file, place)) || isCovered(suite, file)),
  );
  const fixtures = [...files].filter((file) => isIn(file, 'test/fixtures'));
  // The loop also visits the files that it adds.
  for (const file of inputs) {
    if (!/^(practice\/)?test\/(?!fixtures\/)/.test(file)) continue;
    const { text } = read(file);
    const paths = [...text.matchAll(/'(\.\.?\/|test\/)[^']+'/g)].map(([quoted, start]) =>
      path.posix.join(start === 'test/' ? '' : path.posix.dirname(file), quoted.slice(1, -1)),
    );
    const helpers = paths.flatMap((name) => [name, `${name}.ts`]).filter((name) => files.has(name));
    for (const name of [...helpers, ...(text.includes('fixtures') ? fixtures : [])]) inputs.add(name);
  }
  return [...inputs].sort();
}

const sha256 = (data) => createHash('sha256').update(data).digest('hex');

/** The hash of each of these suites, by name. There are none outside a repository. */
export function hashSuites(names, folder = ROOT) {
  const files = new Set(listFiles(folder));
  const contents = new Map();
  function read(file) {
    if (!contents.has(file)) {
      const text = fs.readFileSync(path.join(folder, file), 'latin1');
      contents.set(file, { text, hash: sha256(`${file} ${text}`) });
    }
    return contents.get(file);
  }
  const hashOf = (suite) =>
    sha256(
      findInputs(suite, files, read)
        .map((file) => read(file).hash)
        .join(),
    );
  const suites = SUITES.filter(({ name }) => files.size > 0 && names.includes(name));
  return Object.fromEntries(suites.map((suite) => [suite.name, hashOf(suite)]));
}

/** A skip that CI would not accept leaves the suite open. */
export function outcomeOf(results) {
  const { passed, failed, skipped } = addUp(results);
  if (failed > 0) return 'failed';
  return passed === 0 || (skipped > 0 && process.env.CI !== 'true') ? 'skipped' : 'passed';
}

/** `hashes` are those of the run's start. Nothing is noted if the suite's files have changed since. */
export function noteOutcome(hashes, suite, outcome, folder = ROOT) {
  if (hashes[suite] === undefined || hashSuites([suite], folder)[suite] !== hashes[suite]) return;
  const file = path.join(folder, FILE);
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.appendFileSync(file, `${suite} ${hashes[suite]} ${outcome}\n`);
}

/** Those of the suites whose last outcome for today's files is `passed`, or `flaky` for a pass at the second try. */
export function findPassed(names, folder = ROOT) {
  const file = path.join(folder, FILE);
  const lines = fs.existsSync(file) ? fs.readFileSync(file, 'utf8').split('\n') : [];
  const hashes = hashSuites(names, folder);
  const lastLineOf = (name) => lines.findLast((line) => line.startsWith(`${name} ${hashes[name]} `)) ?? '';
  return names.filter((name) => / (passed|flaky)$/.test(lastLineOf(name)));
}
