import { quoteAll } from '../../../programs/shell/quote';
import type { ContainerContext } from '../context';
import { forbidden, ServerError } from './errors';
import type { Build, Config, Release } from './tables';

/** The platform's own images are no apps. */
const RESERVED =
  /deis\/(?:builder|cache|controller|database|logger|logspout|publisher|registry|router|store-(?:admin|daemon|gateway|metadata|monitor))/;

/** The controller's database gives such values back as objects, which it can't write into a Dockerfile. */
const TIME = /^(?:\d\d:\d\d:\d\d[.\d]*|\d{4}-\d\d-\d\d(?:T\d\d:\d\d:\d\d[.\d]*(?:[+-]\d\d:\d\d)?)?)$/;
const isTime = (value: string): boolean =>
  TIME.test(value) && !Number.isNaN(Date.parse(value.includes('-') ? value : `2016-01-01T${value}`));
/** Docker 17.03 stops reading a Dockerfile at a line of this length, without an error. */
const LONG_LINE = 65_536;

interface Published {
  readonly build: Build;
  readonly config: Config;
  readonly release: Release;
  /** The variables that came with the request, and not from the database. */
  readonly sent: readonly string[];
}

/**
 * Puts the image of a release into the platform's registry: that of its build, with the app's configuration as its environment.
 * It is made by the Docker daemon of the controller's node.
 */
export async function publishRelease(
  context: ContainerContext,
  { build, config, release, sent }: Published,
): Promise<void> {
  const { etcd } = context;
  const registry = `${etcd.peek('/deis/registry/host') ?? ''}:${etcd.peek('/deis/registry/port') ?? '5000'}`;
  const source = hasTag(build.image)
    ? build.image
    : `${build.image}:${build.sha === '' ? 'latest' : `git-${build.sha}`}`;
  const pulled = build.sha === '' ? source : `${registry}/${source}`;
  const tag = `v${release.version}`;
  const target = `${registry}/${release.app}:${tag}`;
  if (RESERVED.test(source)) throw forbidden(`Repository name ${source.replace(/:[^/:]*$/, '')} is not allowed`);

  context.log(`INFO Pulling Docker image ${pulled}`);
  await docker(context, ['pull', pulled]);
  if (pulled !== source) {
    context.log(`INFO Tagging Docker image ${pulled} as ${source}`);
    await docker(context, ['tag', pulled, source]);
  }
  if (Object.entries(config.values).some(([key, value]) => !sent.includes(key) && isTime(value))) {
    throw new ServerError("AttributeError: 'datetime.date' object has no attribute 'encode'");
  }
  context.log(`INFO Building Docker image ${target}`);
  const environment = { ...config.values, DEIS_APP: release.app, DEIS_RELEASE: tag };
  const settings = Object.entries(environment).map(([key, value]) => `${key}="${escape(value)}"`);
  const line = `ENV ${settings.join(' ')}`;
  await docker(context, ['build', '-t', target, '-'], `FROM ${source}\n${line.length < LONG_LINE ? line : ''}\n`);
  context.log(`INFO Pushing Docker image ${target}`);
  await docker(context, ['push', target]);
}

const hasTag = (image: string): boolean => image.lastIndexOf(':') > image.lastIndexOf('/');

const ESCAPES: Readonly<Record<string, string>> = { '\\': '\\\\', '\t': '\\t', '\n': '\\n', '\r': '\\r', '"': '\\"' };

/** `value.encode('unicode-escape')` of Python 2, and a backslash before each double quote. Docker puts variables in for `$name`. */
const escape = (value: string): string =>
  value.replace(/[^ -~]|["\\]/gu, (character) => {
    const code = character.codePointAt(0) ?? 0;
    const hex = (digits: number): string => code.toString(16).padStart(digits, '0');
    if (code > 0xffff) return `\\U${hex(8)}`;
    return ESCAPES[character] ?? (code > 0xff ? `\\u${hex(4)}` : `\\x${hex(2)}`);
  });

async function docker(context: ContainerContext, args: readonly string[], stdin?: string): Promise<void> {
  const { exitCode, stdout, stderr } = await context.host.run(quoteAll(['docker', ...args]), {
    user: 'root',
    signal: context.signal,
    ...(stdin === undefined ? {} : { stdin }),
  });
  if (exitCode !== 0) {
    const reason = stderr.trim() || stdout.trim().split('\n').at(-1);
    throw new ServerError(`DockerException: ${reason ?? `docker ${args[0] ?? ''} failed`}`);
  }
}
