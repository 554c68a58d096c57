/** Folders with the Dockerfile that Deploy App writes for them. */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { DeploySource } from '../../../src/core/ports/apps';
import { stage } from '../rig/stage';
import { context, type OpenCluster } from '../rig/window';
import { deploy } from '../apps/apps';

type Texts = Readonly<Record<string, string>>;

export interface Project {
  /** A folder of test/fixtures/frameworks. */
  readonly fixture?: string;
  readonly files?: Texts;
  /** The configuration of a new app. */
  readonly values?: Texts;
}

export const fixturePath = (name: string): string => path.resolve('test/fixtures/frameworks', name);

async function writeFolder({ operator }: OpenCluster, { fixture, files = {} }: Project): Promise<DeploySource> {
  const folder = mkdtempSync(path.join(stage.folder, 'app-'));
  const write = (name: string, text: string): void => {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text, { mode: 0o600 });
  };
  if (fixture !== undefined) cpSync(fixturePath(fixture), folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) write(name, text);
  const [draft] = await operator.deploys.draftDockerfiles(folder);
  assert.ok(draft);
  write('Dockerfile', draft.dockerfile);
  if (draft.dockerignore !== undefined) write('.dockerignore', draft.dockerignore);
  return { kind: 'docker', folder };
}

/** Gives the app's address. */
export async function deployWritten(cluster: OpenCluster, app: string, project: Project): Promise<string> {
  if (project.values !== undefined) {
    await cluster.operator.apps.create(cluster.id, app, context);
    await cluster.operator.apps.setConfig(cluster.id, app, project.values, context);
  }
  const source = await writeFolder(cluster, project);
  let output = '';
  try {
    return (await deploy(cluster, app, source, { write: (text) => void (output += text) })).address;
  } catch (cause) {
    throw new Error(`${String(cause)}\n${output}`, { cause });
  }
}
