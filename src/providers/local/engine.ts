import { readFile } from 'node:fs/promises';
import { release } from 'node:os';
import * as v from 'valibot';
import { isLoopback } from '../../adapters/net/serviceUrl';
import { formatMb } from '../../core/model/format';
import { asJson, parseLine, unusable, type Docker } from './docker';

/** `--cgroupns` came with 20.10. */
const OLDEST_VERSION = 20;
const CHECK_MS = 20_000;

/** Measured on idle nodes, rounded up. Apps and their images come on top. */
export const NEEDS = { memoryMbOfNode: 200, diskMbOfNode: 250, diskMbOfImage: 1210 } as const;

const Info = v.object({
  id: v.string(),
  version: v.string(),
  system: v.string(),
  memory: v.number(),
  kernel: v.optional(v.string(), ''),
  cgroups: v.optional(v.string(), ''),
  distribution: v.optional(v.string(), ''),
  security: v.nullable(v.array(v.string())),
});

export interface Engine extends Readonly<Pick<v.InferOutput<typeof Info>, 'kernel' | 'cgroups' | 'distribution'>> {
  /** Differs between the engines of one computer, such as Docker Desktop's and the system's. */
  readonly id: string;
  readonly version: string;
  /** With Docker Desktop, that of its virtual machine. */
  readonly memoryMb: number;
}

/** The user's Docker, if it can run nodes. Else rejects with cloudUnavailable, and says what is missing. */
export async function checkEngine(docker: Docker, signal?: AbortSignal): Promise<Engine> {
  const call = { signal, timeoutMs: CHECK_MS };
  const [client = ''] = await docker(['--version'], call);
  if (/podman/i.test(client))
    throw unusable('The docker command on this computer is Podman. Install Docker Desktop or Docker Engine.');

  // Asks no engine, so one on another machine is never contacted.
  const [host = ''] = await docker(['context', 'inspect', '--format={{.Endpoints.docker.Host}}'], call);
  if (!isOnThisComputer(host)) {
    throw unusable(
      `Docker is set to an engine on another machine (${host.replace(/\/\/.*@/, '//')}), and nodes are reached only through 127.0.0.1. ` +
        'Run "docker context use default" and unset DOCKER_HOST, then restart VS Code.',
    );
  }

  // `info` succeeds without an engine in some versions.
  if ((await docker(['version'], call)).some((line) => /podman engine/i.test(line)))
    throw unusable(
      'The engine behind the docker command is Podman. Install Docker Desktop or Docker Engine, and choose it with "docker context use".',
    );
  const fields = {
    id: '.ID',
    version: '.ServerVersion',
    system: '.OSType',
    memory: '.MemTotal',
    kernel: '.KernelVersion',
    cgroups: '.CgroupVersion',
    distribution: '.OperatingSystem',
    security: '.SecurityOptions',
  };
  const info = parseLine(Info, (await docker(['info', asJson(fields)], call))[0]);
  const problem = problemOf(info);
  if (problem !== undefined) throw unusable(problem);
  return { ...info, memoryMb: Math.floor(info.memory / 2 ** 20) };
}

const isOnThisComputer = (host: string): boolean =>
  /^(?:unix:|npipe:\/+\.\/)/.test(host) ||
  (host.startsWith('tcp:') && URL.canParse(host) && isLoopback(new URL(host).hostname));

function problemOf({ system, version, security }: v.InferOutput<typeof Info>): string | undefined {
  const has = (name: string): boolean => security?.includes(`name=${name}`) ?? false;
  if (system !== 'linux')
    return 'Docker runs Windows containers. Choose "Switch to Linux containers" in the menu of Docker Desktop.';
  if (parseInt(version, 10) < OLDEST_VERSION) return `Docker ${version} is too old. Update it to 20.10 or later.`;
  if (has('rootless') || has('userns')) {
    return 'Docker runs rootless or with remapped users, and nodes need privileged containers. Switch to a Docker that runs as root.';
  }
  return undefined;
}

/** Why the engine can't hold that many nodes; undefined if it can. */
export function memoryProblem({ memoryMb }: Engine, nodes: number): string | undefined {
  const needed = nodes * NEEDS.memoryMbOfNode;
  return needed > memoryMb
    ? `Docker has too little memory: it has ${formatMb(memoryMb)}, but ${nodes} nodes need ${formatMb(needed)}. Give it more in the settings of Docker Desktop, or choose fewer nodes.`
    : undefined;
}

/** An estimate for a node with a few app processes. All root processes of a computer share one limit. */
const INOTIFY_OF_NODE = 16;
export const MORE_INOTIFY =
  'Run "sudo sysctl fs.inotify.max_user_instances=1024" on the machine on which Docker runs, and add the setting to /etc/sysctl.d.';

/** Undefined if the engine has another kernel than VS Code. */
export const readInotifyLimit = async ({ kernel }: Engine): Promise<number | undefined> =>
  kernel === release()
    ? await readFile('/proc/sys/fs/inotify/max_user_instances', 'utf8').then(Number, () => undefined)
    : undefined;

/** What may keep nodes from booting. `nodes` includes those of other clusters. */
export function kernelWarnings(
  { kernel, cgroups, distribution }: Engine,
  nodes: number,
  inotifyLimit = Infinity,
): string[] {
  const warnings = [];
  if (nodes * INOTIFY_OF_NODE > inotifyLimit)
    warnings.push(
      `This computer allows ${inotifyLimit} inotify instances, which may be too few for ${nodes} nodes. ${MORE_INOTIFY}`,
    );
  // These systems lack the hierarchy that systemd needs under cgroup v1.
  if (cgroups === '1' && /microsoft|alpine|rancher/i.test(kernel + distribution))
    warnings.push(
      'Docker uses cgroup v1 here, so the nodes may not boot. Update WSL ("wsl --update") or the program that runs Docker.',
    );
  return warnings;
}

/** What the plan must say before a cluster is created, a sentence each. */
export function describeNeeds(nodes: number): string[] {
  return [
    `The ${nodes} nodes are privileged containers: a program that takes over a node has root access to the machine on which Docker runs.`,
    `They take about ${formatMb(nodes * NEEDS.memoryMbOfNode)} of memory and ${formatMb(NEEDS.diskMbOfImage + nodes * NEEDS.diskMbOfNode)} of disk, and more for apps.`,
    'Their ports are open on 127.0.0.1 only. The nodes start whenever Docker starts, until you power them off or destroy the cluster.',
  ];
}
