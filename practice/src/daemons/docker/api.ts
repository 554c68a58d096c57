import type { IncomingMessage, ServerResponse } from 'node:http';
import type { HttpHandler } from '../../ports';
import type { HostInside } from '../../node/inside';
import { releaseOf } from './about';
import type { ApiCall } from './apiCall';
import { containerJson, imageJson, namesOf } from './describe';
import { dockerOf } from './dockerOf';
import { buildImage, createImage, pushImage } from './imageApi';
import { referenceProblem } from './images';
import { publishedPorts } from './ports';
import type { ContainerRecord } from './records';
import { removeImage } from './removeImage';
import { reportIfUnexpected } from '../../unexpected';

type Route = (call: ApiCall) => unknown;

/** Answers with this status and text. */
class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

/** The daemon's HTTP API, by its socket or the port of docker-tcp.socket. A connection starts the daemon, as for the client. */
export const dockerApi =
  (inside: HostInside): HttpHandler =>
  (request, response) => {
    inside.manager
      .startJob('docker.service')
      .then(() => answer(inside, request, response))
      .catch((error: unknown) => fail(response, error));
  };

async function answer(inside: HostInside, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const docker = dockerOf(inside.host);
  if (!docker.isUp) {
    response.destroy();
    return;
  }
  const url = new URL(request.url ?? '/', 'http://docker');
  const path = url.pathname.replace(/^\/v1\.\d+/, '');
  response.setHeader('server', `Docker/${releaseOf(inside).version} (linux)`);
  for (const [method, pattern, route] of ROUTES) {
    const match = method === request.method ? pattern.exec(path) : null;
    if (match === null) continue;
    const name = decodeURIComponent(match[1] ?? '');
    const body = await route({ inside, docker, request, response, query: url.searchParams, name });
    if (response.writableEnded) return;
    response.setHeader('content-type', 'application/json');
    response.end(body === undefined ? undefined : `${JSON.stringify(body)}\n`);
    return;
  }
  throw new ApiError(404, 'page not found');
}

function fail(response: ServerResponse, error: unknown): void {
  reportIfUnexpected(error);
  if (response.headersSent) {
    response.destroy();
    return;
  }
  response.writeHead(error instanceof ApiError ? error.status : 500, { 'content-type': 'text/plain; charset=utf-8' });
  response.end(`${error instanceof Error ? error.message : String(error)}\n`);
}

function found<T>(value: T | undefined, kind: 'container' | 'image', name: string): T {
  if (value === undefined) throw new ApiError(404, `No such ${kind}: ${name}`);
  return value;
}

function version({ inside }: ApiCall): object {
  const release = releaseOf(inside);
  return { Version: release.version, ApiVersion: release.api, Os: 'linux', Arch: 'amd64' };
}

const info = ({ inside: { host, resources }, docker }: ApiCall): object => ({
  Name: host.name,
  Containers: docker.containers.length,
  Images: Object.keys(docker.images).length,
  MemTotal: resources.memoryTotalMb * 1048576,
});

const listContainers = ({ docker, query }: ApiCall): readonly object[] =>
  docker.containers
    .filter(({ state }) => state === 'running' || ['1', 'true'].includes(query.get('all') ?? ''))
    .map((record) => ({
      Id: record.id,
      Names: [`/${record.name}`],
      Image: record.image,
      Command: record.command,
      Created: Math.floor(record.createdAt / 1000),
      State: record.state,
      Ports: portsOf(record),
    }));

const portsOf = ({ ports, state }: ContainerRecord): readonly object[] =>
  (state === 'running' ? publishedPorts(ports) : []).map(({ hostPort, containerPort }) => {
    const [port, protocol] = containerPort.split('/');
    return { IP: '0.0.0.0', PrivatePort: Number(port), PublicPort: hostPort, Type: protocol };
  });

function listImages({ docker }: ApiCall): readonly object[] {
  const ids = [...new Set(Object.values(docker.images).map(({ id }) => id))];
  return ids.flatMap((id) => {
    const image = docker.image(id);
    const names = namesOf(docker, id);
    return image === undefined
      ? []
      : {
          Id: `sha256:${id}`,
          RepoTags: names.length === 0 ? ['<none>:<none>'] : names,
          Created: Math.floor((image.layers.at(-1)?.createdAt ?? 0) / 1000),
          Size: Math.round(image.diskMb * 1e6),
        };
  });
}

const history = ({ docker, name }: ApiCall): readonly object[] =>
  found(docker.image(name), 'image', name)
    .layers.toReversed()
    .map(({ id, createdBy, createdAt, diskMb }) => ({
      Id: id,
      Created: Math.floor(createdAt / 1000),
      CreatedBy: createdBy,
      Size: Math.round(diskMb * 1e6),
    }));

function tag({ docker, name, query, response }: ApiCall): void {
  const target = `${query.get('repo') ?? ''}:${query.get('tag') ?? 'latest'}`;
  const problem = referenceProblem(target);
  if (problem !== undefined) throw new ApiError(500, problem);
  if (!docker.tag(name, target)) throw new ApiError(404, `could not find image: no such id: ${name}`);
  response.writeHead(201).end();
}

function remove({ docker, name, query }: ApiCall): readonly object[] {
  const removed = removeImage(docker, name, ['1', 'true'].includes(query.get('force') ?? ''));
  if ('problem' in removed) throw new ApiError(removed.status, removed.problem);
  return removed.changes.map(({ what, name: which }) => ({ [what]: which }));
}

/** The routes of version 1.22, as far as images go, and what looks at containers. */
const ROUTES: readonly (readonly [method: string, path: RegExp, route: Route])[] = [
  ['GET', /^\/_ping$/, ({ response }) => void response.end('OK')],
  ['GET', /^\/version$/, version],
  ['GET', /^\/info$/, info],
  ['GET', /^\/containers\/json$/, listContainers],
  [
    'GET',
    /^\/containers\/(.+)\/json$/,
    ({ docker, name }) => containerJson(docker, found(docker.find(name), 'container', name)),
  ],
  ['GET', /^\/images\/json$/, listImages],
  ['GET', /^\/images\/(.+)\/json$/, ({ docker, name }) => imageJson(docker, found(docker.image(name), 'image', name))],
  ['GET', /^\/images\/(.+)\/history$/, history],
  ['POST', /^\/images\/create$/, createImage],
  ['POST', /^\/images\/(.+)\/push$/, pushImage],
  ['POST', /^\/images\/(.+)\/tag$/, tag],
  ['DELETE', /^\/images\/(.+)$/, remove],
  ['POST', /^\/build$/, buildImage],
];
