import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import { PROVIDER_NAMES } from '../../../src/core/model/machines/providers';
import ts from 'typescript';

const sources = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => path.join(folder, name).replaceAll(path.sep, '/'));

/** The names, strings and regular expressions of a file. Comments may name a vendor, for example as the source of a limit. */
function readTokens(file: string): string[] {
  const tokens: string[] = [];
  const source = ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest);
  const visit = (node: ts.Node): void => {
    if (ts.isIdentifier(node) || ts.isLiteralExpression(node) || ts.isTemplateLiteralToken(node))
      tokens.push(node.getText(source));
    ts.forEachChild(node, visit);
  };
  visit(source);
  return tokens;
}

/** Lists each token that matches, with its file. `allowed` are files and folders below `src`. */
const findTokens = (folder: string, pattern: RegExp, allowed: readonly string[]): string[] =>
  sources(folder)
    .filter((file) => !allowed.some((place) => file.startsWith(`src/${place}`)))
    .filter((file) => pattern.test(readFileSync(file, 'utf8')))
    .flatMap((file) =>
      readTokens(file)
        .filter((token) => pattern.test(token))
        .map((token) => `${file}: ${token}`),
    );

/** The practice cloud simulates DigitalOcean. */
const OF_DIGITALOCEAN = ['providers/digitalocean/', 'providers/practice/', 'ui/practice/'];

/** Where vendors are listed. docs/development/architecture.md refers to this list. */
const LISTS_OF_VENDORS = [
  'core/model/machines/providers.ts',
  'providers/descriptors.ts',
  'providers/providers.ts',
  'providers/reservedIpCalls.ts',
  'ui/setup/places.ts',
  'ui/reportError.ts',
  'ui/settings.ts',
];

describe('the seam to the providers', () => {
  it('Core never asks which kind of provider it has', () => {
    const asking = /\b(isSimulated|isOnServers|isOnComputer|isPractice|providerKind)\b/;

    assert.deepEqual(
      findTokens('src/core', asking, ['core/model/machines/providers.ts', 'core/model/machines/descriptor.ts']),
      [],
    );
  });

  it('Core never compares with the name of a provider', () => {
    const name = `(?:'(?:${PROVIDER_NAMES.join('|')})'|DEFAULT_VENDOR)`;
    const comparison = new RegExp(
      `(?:[!=]==|case|includes\\(|startsWith\\()\\s*${name}|${name}(?: [!=]==|\\]\\.includes)`,
    );
    const comparing = sources('src/core').filter(
      (file) => file !== 'src/core/model/machines/providers.ts' && comparison.test(readFileSync(file, 'utf8')),
    );

    assert.deepEqual(comparing, []);
  });

  // Spaces is a storage service for backups, which a cluster at any provider can use.
  it('Only its own folder and the lists of vendors name DigitalOcean', () => {
    assert.deepEqual(findTokens('src', /digital.?ocean(?!spaces)/i, [...OF_DIGITALOCEAN, ...LISTS_OF_VENDORS]), []);
  });

  it('Elsewhere, only names that are stored or sent to an agent say "droplet"', () => {
    const stored = /: ('(droplets|deleteDroplets|setDroplets)'|\}\.deleteDroplet`|\/"dropletId".*)$/;
    const borders = [
      'core/model/cluster/storedNames.ts',
      'core/model/cluster/publicSnapshot.ts',
      'core/watch/cache.ts',
      'platforms/swarm/reservedIp/reservedIpMover.ts',
      'agent/',
      'protocol/upkeep.ts',
    ];
    const readersOfFaults = ['core/practice/faultOperations.ts', 'core/quorum/moments.ts'];
    const found = findTokens('src', /droplet/i, [
      ...OF_DIGITALOCEAN,
      ...LISTS_OF_VENDORS,
      ...borders,
      ...readersOfFaults,
    ]);

    assert.deepEqual(
      found.filter((line) => !stored.test(line)),
      [],
    );
  });
});

describe('the seam to the platforms', () => {
  it('In core, only the public snapshot and the stored journal name the programs of a platform', () => {
    const naming = sources('src/core').filter((file) => /fleet|etcd|ceph|deisctl/i.test(readFileSync(file, 'utf8')));

    assert.deepEqual(naming.map((file) => path.basename(file)).sort(), [
      'journal.ts',
      'publicSnapshot.ts',
      'snapshot.ts',
    ]);
  });

  it('In core, only the list of platforms names Swarm', () => {
    assert.deepEqual(
      sources('src/core').filter((file) => /swarm/i.test(readFileSync(file, 'utf8'))),
      ['src/core/model/cluster/cluster.ts'],
    );
  });
});
