/** Compares the reading of Compose files with `docker compose config` of Debian 13. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { folderReader } from '../../../src/adapters/folder/folderReader';
import { readCompose } from '../../../src/planner/plan/read/compose';
import type { Service } from '../../../src/planner/plan/read/service';

interface Reference {
  image?: string;
  build?: { context: string; dockerfile: string; target?: string; args?: Record<string, string> };
  command?: string[] | null;
  entrypoint?: string[] | null;
  environment?: Record<string, string>;
  ports?: { target: number; published?: string; protocol: string }[];
  volumes?: { type: string; source?: string; target: string }[];
  depends_on?: object;
  deploy?: { replicas?: number };
}

const script = (name: string): Promise<unknown> => import(pathToFileURL(path.resolve('scripts/base', name)).href);

/** The words that a shell makes of a command. */
const wordsOf = (command: string | undefined): string[] | undefined =>
  command === undefined
    ? undefined
    : execFileSync('sh', ['-c', `printf '%s\\0' ${command}`], { encoding: 'utf8' })
        .split('\0')
        .slice(0, -1);

function ours({ image, build, command, entrypoint, variables, ports, volumes, dependsOn, replicas }: Service) {
  const values = (isForBuild: boolean) =>
    Object.fromEntries(
      variables
        .filter((each) => (each.isForBuild ?? false) === isForBuild)
        .map(({ name, own, value }) => [name, own?.value ?? value]),
    );
  return {
    image,
    build,
    replicas,
    args: values(true),
    environment: values(false),
    command: wordsOf(command),
    entrypoint: wordsOf(entrypoint),
    dependsOn: dependsOn.toSorted(),
    ports: ports.map(({ target, published }) => `${published}:${target}`).sort(),
    volumes: volumes.map(({ from, target }) => `${from.replace(/^\.\//, '')}:${target}`).sort(),
  };
}

function theirs(folder: string, { image = '', build, ports = [], volumes = [], ...service }: Reference) {
  const inside = (file: string): string => (path.isAbsolute(file) ? path.relative(folder, file) || '.' : file);
  return {
    image,
    build: build && { context: inside(build.context), dockerfile: build.dockerfile, target: build.target ?? '' },
    replicas: service.deploy?.replicas,
    args: build?.args ?? {},
    environment: service.environment ?? {},
    command: service.command ?? undefined,
    entrypoint: service.entrypoint ?? undefined,
    dependsOn: Object.keys(service.depends_on ?? {}).sort(),
    ports: ports
      .flatMap(({ target, published, protocol }) => (protocol === 'tcp' ? `${published ?? target}:${target}` : []))
      .sort(),
    volumes: volumes.map(({ source = '', target }) => `${inside(source)}:${target}`).sort(),
  };
}

const CASES = [
  ['compose', 'compose.yaml'],
  ['compose', 'compose.yaml', 'compose.production.yaml'],
  ['plans/photos', 'compose.yaml'],
  ['plans/miniflux', 'compose.yaml'],
];

for (const [name = '', ...files] of CASES)
  it(`${files.join(' and ')} in ${name} is read as Docker Compose reads it`, async (t) => {
    const reason = ((await script('needs.mjs')) as { whyNoMachines(): string | undefined }).whyNoMachines();
    if (reason !== undefined) return t.skip(reason);
    const [program = '', ...words] = ((await script('compose.mjs')) as { prepareCompose(): string[] }).prepareCompose();
    const folder = path.resolve('test/fixtures', name);
    const printed = execFileSync(
      program,
      [...words, ...files.flatMap((file) => ['-f', file]), 'config', '--format=json'],
      {
        cwd: folder,
        env: { DOCKER_CONFIG: path.join(folder, 'none') },
        encoding: 'utf8',
      },
    );
    // Its output is a Compose file again, so it doubles each dollar sign.
    const reference = JSON.parse(printed.replaceAll('$$', '$')) as { services: Record<string, Reference> };
    const names = readdirSync(folder).filter((file) => !file.endsWith('.yaml') || files.includes(file));
    const { services } = await readCompose((file) => folderReader.readText(folder, file), names);
    assert.deepEqual(
      Object.fromEntries(services.filter(({ isActive }) => isActive).map((each) => [each.name, ours(each)])),
      Object.fromEntries(Object.entries(reference.services).map(([key, each]) => [key, theirs(folder, each)])),
    );
  });
