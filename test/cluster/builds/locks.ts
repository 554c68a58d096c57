/**
 * A real lock file may name its registry. So those in test/fixtures/real are placeholders, and the real tools make the ones that are
 * deployed. They are kept in .cache/locks until the project's list of packages changes.
 */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { run } from '../../base/program';
import { stage } from '../rig/stage';

export interface Lock {
  readonly image: string;
  /** The file that lists the packages. */
  readonly list: string;
  readonly file: string;
  readonly command: string;
}

const ofNode = (file: string, command: string): Lock => ({
  image: 'node:24-trixie-slim',
  list: 'package.json',
  file,
  command,
});
const ofPython = (list: string, file: string, command: string): Lock => ({
  image: 'python:3.13-slim',
  list,
  file,
  command,
});
const ofPnpm = (major: number): Lock => ofNode('pnpm-lock.yaml', `npx --yes pnpm@${major} install --lockfile-only`);

export const LOCKS = {
  npm: ofNode('package-lock.json', 'npm install --package-lock-only --ignore-scripts --no-audit'),
  pnpm9: ofPnpm(9),
  pnpm10: ofPnpm(10),
  yarn1: ofNode('yarn.lock', 'yarn install --ignore-scripts'),
  yarn4: ofNode('yarn.lock', 'corepack yarn install --mode=update-lockfile'),
  bun: ofNode('bun.lock', 'npx --yes bun@1 install --lockfile-only'),
  uv: ofPython('pyproject.toml', 'uv.lock', 'pip install uv && uv lock --python /usr/local/bin/python'),
  poetry: ofPython('pyproject.toml', 'poetry.lock', 'pip install poetry && poetry lock'),
  pipenv: ofPython('Pipfile', 'Pipfile.lock', 'pip install pipenv && pipenv --python /usr/local/bin/python lock'),
  go: { image: 'golang:1.23-alpine', list: 'go.mod', file: 'go.sum', command: 'go mod tidy' },
} satisfies Record<string, Lock>;

const CACHE = path.resolve('.cache/locks');
/** The rig's `docker` sees none of the test's folders. */
const BUILD = 'tar -C "$0" -c . | docker build --pull --progress=plain --output - - | tar -C "$0" -x';

async function makeLock(folder: string, { image, file, command }: Lock, target: string): Promise<void> {
  const copy = mkdtempSync(path.join(stage.folder, 'lock-'));
  cpSync(folder, copy, { recursive: true });
  rmSync(path.join(copy, file));
  writeFileSync(
    path.join(copy, 'Dockerfile'),
    `FROM ${image} AS lock\nWORKDIR /app\nCOPY . .\nRUN ${command}\nFROM scratch\nCOPY --from=lock /app/${file} /\n`,
  );
  await run('bash', '-o', 'pipefail', '-c', BUILD, copy);
  mkdirSync(CACHE, { recursive: true });
  renameSync(path.join(copy, file), target);
}

/** Replaces the folder's placeholder. The replicas must be published, and the registries open. */
export async function writeLock(folder: string, lock: Lock): Promise<void> {
  const inputs = [lock, stage.replicas[lock.image], readFileSync(path.join(folder, lock.list), 'utf8')];
  const key = createHash('sha256').update(JSON.stringify(inputs)).digest('hex').slice(0, 12);
  const kept = path.join(CACHE, `${key}-${lock.file}`);
  if (!existsSync(kept)) await makeLock(folder, lock, kept);
  cpSync(kept, path.join(folder, lock.file));
}
