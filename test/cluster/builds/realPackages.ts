import assert from 'node:assert/strict';
import { cpSync, mkdtempSync } from 'node:fs';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { openRegistries } from '../rig/registries';
import { publishReplica } from '../rig/replicas';
import { stage } from '../rig/stage';
import { writeLock, type Lock } from './locks';

const images = Object.keys(stage.replicas);

export const NEEDS_REPLICAS = {
  skip: images.length === 0 && process.env['CI'] !== 'true' && 'micromamba is not installed.',
};

/** Until the test ends, builds get the replicas of the official images and reach the package registries. */
export async function useRealPackages(t: TestContext): Promise<void> {
  assert.ok(images.length > 0, 'The replicas of the official images need micromamba.');
  for (const undo of await Promise.all([openRegistries(), ...images.map(publishReplica)])) t.after(undo);
}

/** Gives a copy of a folder of test/fixtures/real, with a real lock file. */
export async function copyProject(name: string, lock: Lock | undefined): Promise<string> {
  const folder = mkdtempSync(path.join(stage.folder, 'app-'));
  cpSync(path.resolve('test/fixtures/real', name), folder, { recursive: true });
  if (lock !== undefined) await writeLock(folder, lock);
  return folder;
}
