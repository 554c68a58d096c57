/** What Docker on the nodes can't do by itself. It is 17.03 or older. */
import { notFound } from '../../../core/model/errors';
import type { Run } from '../../../core/ports/step';
import { BuildFailure, parseDockerfile, wordsOf, type Instruction } from '../../../core/deploy/dockerfile/parse';
import type { DockerfileProblem } from '../../../core/model/deploys/deployFailure';
import { readPorts } from '../../../core/deploy/dockerfile/exposedPorts';
import { readStages } from '../../../core/deploy/dockerfile/stages';

/** The flags of Docker 17.03. */
const KNOWN_FLAGS: Readonly<Record<string, RegExp>> = {
  FROM: /^$/,
  RUN: /^$/,
  COPY: /^$/,
  ADD: /^$/,
  HEALTHCHECK: /^--(?:interval|timeout|retries)=/,
};

const MAX_LISTED = 50;
const MAX_IMAGES = 20;
const TOO_OLD =
  "Docker on CoreOS nodes is too old for this. Deploy to a cluster with Debian 13, where today's images and Dockerfiles work.";
const NO_SUCH_IMAGE = 'Check its name and its tag; it must be public.';

/** A Dockerfile or an image that a cluster with Debian 13 can deploy. */
export class NeedsDebian extends BuildFailure {
  override readonly needsDebian = true;
}

/** Each line with something that later versions of Docker added. */
export function findTooNew(instructions: readonly Instruction[]): DockerfileProblem[] {
  const first = instructions.findIndex(({ name }) => name === 'FROM');
  return instructions.flatMap(({ line, name, flags, rest, hereDocuments }, index) => {
    const unknown = flags.filter((flag) => KNOWN_FLAGS[name]?.test(flag) === false);
    const found = new Set(unknown.map((flag) => `${name} ${flag.replace(/=.*/, '')}`));
    if (name === 'ARG' && index < first) found.add('ARG before FROM');
    if (name === 'ARG' && wordsOf(rest).length > 1) found.add('ARG with several names');
    if (name === 'FROM' && /\sAS\s/i.test(rest)) found.add('a build with several stages (FROM … AS)');
    if (hereDocuments.length > 0) found.add('a here-document (<<EOF)');
    return found.size === 0 ? [] : [{ line, message: [...found].join(', ') }];
  });
}

const isAtDockerHub = (image: string): boolean => !/^(?!docker\.io\/)(?:[^/]*[.:][^/]*|localhost)\//.test(image);

/** Also returns undefined if the registry does not answer. A report that the image is missing is trusted only from Docker Hub. */
async function whyNoPull(run: Run, image: string): Promise<'oci' | 'missing' | undefined> {
  const finding = await run.provider.outside.findImage(image, run.signal);
  if (finding.state !== 'missing') return undefined;
  if (finding.isOci === true) return 'oci';
  return isAtDockerHub(image) ? 'missing' : undefined;
}

/** @throws ClusterError notFound, NeedsDebian */
export async function checkImage(run: Run, image: string): Promise<void> {
  const reason = await whyNoPull(run, image);
  if (reason === 'oci') throw new NeedsDebian(`${image} is published in the OCI format only. ${TOO_OLD}`);
  if (reason === 'missing') {
    throw notFound(`Can't find ${image} at Docker Hub. ${NO_SUCH_IMAGE}`);
  }
}

/** Called before the folder is uploaded. @throws BuildFailure, which lists every line */
export async function checkDockerfile(run: Run, dockerfile: string): Promise<void> {
  const instructions = parseDockerfile(dockerfile);
  const named = readStages(instructions).flatMap(({ images }) => images);
  const images = await Promise.all(
    named.slice(0, MAX_IMAGES).map(async ({ name, line = 1 }) => ({ name, line, reason: await whyNoPull(run, name) })),
  );
  const oci = images
    .filter(({ reason }) => reason === 'oci')
    .map(({ name, line }) => ({ line, message: `${name} is published in the OCI format only` }));
  const missing = images
    .filter(({ reason }) => reason === 'missing')
    .map(({ name, line }) => ({ line, message: `can't find ${name} at Docker Hub` }));
  const problems = [...findTooNew(instructions), ...oci, ...missing].sort((a, b) => a.line - b.line);
  const [first] = problems;
  if (first === undefined) return;
  const listed = problems
    .slice(0, MAX_LISTED)
    .map(({ line, message }, index) => `Line ${line}${index === 0 ? ' of the Dockerfile' : ''}: ${message}.`);
  if (problems.length > MAX_LISTED) listed.push(`And ${problems.length - MAX_LISTED} more.`);
  const advised = problems.slice(0, MAX_LISTED).map((problem) => ({
    line: problem.line,
    message: `${problem.message}. ${missing.includes(problem) ? NO_SUCH_IMAGE : TOO_OLD}`,
  }));
  throw problems.length === missing.length
    ? new BuildFailure(`${listed.join(' ')} ${NO_SUCH_IMAGE}`, first.line, advised)
    : new NeedsDebian(`${listed.join(' ')} ${TOO_OLD}`, first.line, advised);
}

/** For CoreOS. Docker has let every user listen on every port since 20.10, and `rails new` counts on that. */
export function lowPortWarning(dockerfile: string): string | undefined {
  const { port } = readPorts(dockerfile);
  const user = readStages(parseDockerfile(dockerfile)).at(-1)?.user ?? 'root';
  if (port === undefined || port >= 1024 || /^(?:root|0)(?::|$)/.test(user)) return undefined;
  return `Warning: on these nodes only root may listen on port ${port}, and the app runs as ${user}. If it does not answer, make it listen on port 1024 or higher, and expose that port.`;
}
