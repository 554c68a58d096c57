import { dockerOf } from '../../daemons/docker/dockerOf';
import type { ProgramContext } from '../program';
import { parseOptions } from '../system/options';
import { insideOf } from '../../node/inside';
import { dockerTable, formatRow, humanDuration, humanSize } from './client';
import { referenceProblem, splitReference, tagged } from '../../daemons/docker/images';
import type { NewImage } from '../../daemons/docker/imageTypes';
import { removeImage } from '../../daemons/docker/removeImage';

export function images(context: ProgramContext, args: readonly string[]): number {
  const options = parseOptions(args, {
    flags: {
      '-q': 'quiet',
      '--quiet': 'quiet',
      '-a': 'all',
      '--all': 'all',
      '--no-trunc': 'whole',
      '--digests': 'digests',
    },
    values: { '-f': 'filter', '--filter': 'filter', '--format': 'format' },
  });
  const docker = dockerOf(context.host);
  const wanted = options.words[0];
  const isWhole = options.flags.has('whole');
  const isDangling = options.values.get('filter')?.includes('dangling=true') === true;
  const now = insideOf(context.host).simulation.timeline.now();
  const rows = Object.keys(docker.images)
    .flatMap((reference) => docker.image(reference) ?? [])
    .map((image) => ({ ...image, ...nameOf(image.reference) }))
    .filter(({ repository }) => !isDangling || repository === '<none>')
    .filter(({ repository, tag }) => wanted === undefined || repository === wanted || `${repository}:${tag}` === wanted)
    .sort((a, b) => b.pulledAt - a.pulledAt);
  const idOf = (id: string): string => (isWhole ? `sha256:${id}` : id.slice(0, 12));
  if (options.flags.has('quiet')) {
    context.stdout(rows.map(({ id }) => `${idOf(id)}\n`).join(''));
    return 0;
  }
  const cells = rows.map(({ repository, tag, id, diskMb, layers }) => ({
    Repository: repository,
    Tag: tag,
    ID: idOf(id),
    CreatedSince: `${humanDuration(now - (layers.at(-1)?.createdAt ?? now))} ago`,
    Size: humanSize(diskMb),
  }));
  const format = options.values.get('format')?.at(-1);
  if (format !== undefined) {
    context.stdout(cells.map((row) => `${formatRow(format, row)}\n`).join(''));
    return 0;
  }
  context.stdout(
    dockerTable([['REPOSITORY', 'TAG', 'IMAGE ID', 'CREATED', 'SIZE'], ...cells.map((row) => Object.values(row))]),
  );
  return 0;
}

/** An image that lost its name to another one, or never had one. */
const nameOf = (reference: string): { readonly repository: string; readonly tag: string } =>
  reference.startsWith('sha256:') ? { repository: '<none>', tag: '<none>' } : splitReference(reference);

export async function pull(context: ProgramContext, args: readonly string[]): Promise<number> {
  const { words } = parseOptions(args, { flags: { '-a': 'all' }, values: {} });
  const [image] = words;
  if (image === undefined) {
    context.stderr('docker: "pull" requires 1 argument.\nSee \'docker pull --help\'.\n');
    return 1;
  }
  return (await dockerOf(context.host).pull(image, context, context.signal)) ? 0 : 1;
}

export async function push(context: ProgramContext, args: readonly string[]): Promise<number> {
  const [image] = args;
  if (image === undefined || args.length > 1) {
    context.stderr('docker: "push" requires 1 argument.\nSee \'docker push --help\'.\n');
    return 1;
  }
  return (await dockerOf(context.host).push(image, context, context.signal)) ? 0 : 1;
}

/** Reads what the practice cloud's buildah writes in place of an archive. */
export async function load(context: ProgramContext): Promise<number> {
  const [name = '', image] = (context.stdin || ((await context.session?.readStdin()) ?? '')).split('\n');
  const problem =
    image?.startsWith('{"config":') === true
      ? dockerOf(context.host).addImage(name, JSON.parse(image) as NewImage) // as buildah wrote it
      : 'Error processing tar file(exit status 1): unexpected EOF';
  if (problem === undefined) context.stdout(`Loaded image: ${name}\n`);
  else context.stderr(`${problem}\n`);
  return problem === undefined ? 0 : 1;
}

export function tag(context: ProgramContext, args: readonly string[]): number {
  const { words } = parseOptions(args, { flags: { '-f': 'force', '--force': 'force' }, values: {} });
  const [source = '', target = ''] = words;
  if (words.length !== 2) {
    context.stderr('docker: "tag" requires 2 arguments.\nSee \'docker tag --help\'.\n');
    return 1;
  }
  const problem = referenceProblem(target);
  if (problem !== undefined) {
    context.stderr(`${problem}\n`);
    return 1;
  }
  if (dockerOf(context.host).tag(source, target)) return 0;
  context.stderr(`Error response from daemon: no such id: ${source}\n`);
  return 1;
}

export function rmi(context: ProgramContext, args: readonly string[]): number {
  const { words, flags } = parseOptions(args, { flags: { '-f': 'force', '--force': 'force' }, values: {} });
  const docker = dockerOf(context.host);
  let code = 0;
  for (const name of words) {
    const removed = removeImage(docker, name, flags.has('force'));
    if ('problem' in removed) {
      context.stderr(`Error response from daemon: ${removed.problem}\n`);
      code = 1;
    } else {
      context.stdout(removed.changes.map(({ what, name: which }) => `${what}: ${which}\n`).join(''));
    }
  }
  return code;
}

/** Deis's units ask with it whether an image is there. */
export function history(context: ProgramContext, args: readonly string[]): number {
  const { words, flags } = parseOptions(args, {
    flags: { '-H': 'human', '-q': 'quiet', '--no-trunc': 'whole' },
    values: {},
  });
  const name = words[0] ?? '';
  const image = dockerOf(context.host).image(name);
  if (image === undefined) {
    context.stderr(`Error response from daemon: No such image: ${tagged(name)}\n`);
    return 1;
  }
  const now = insideOf(context.host).simulation.timeline.now();
  const rows = image.layers
    .toReversed()
    .map(({ createdBy, createdAt, diskMb }, index) => [
      index === 0 ? image.id.slice(0, 12) : '<missing>',
      `${humanDuration(now - createdAt)} ago`,
      flags.has('whole') || createdBy.length <= 45 ? createdBy : `${createdBy.slice(0, 42)}...`,
      humanSize(diskMb),
      '',
    ]);
  context.stdout(dockerTable([['IMAGE', 'CREATED', 'CREATED BY', 'SIZE', 'COMMENT'], ...rows]));
  return 0;
}
