import { X509Certificate } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import os from 'node:os';
import { homedir } from 'node:os';
import path from 'node:path';
import { isDeepStrictEqual, stripVTControlCharacters } from 'node:util';
import * as v from 'valibot';
import { nodeCode } from '../../adapters/net/dialer';
import { messageOf, notFound, invalidInput, ClusterError } from '../../core/model/errors';
import { SSH_PORT } from '../../core/model/network';
import { decodeText } from '../../core/parse/lines';
import type { Dialer } from '../../core/ports/nodeConnection';
import type { Computer, ComputerNetwork } from '../../core/ports/provider';
import { appPortAt, blockOf, LOOPBACK, publishedPorts } from './addresses';
import { applyNetwork, readAppliedNetwork } from './applyNetwork';
import type { Container } from './containers';
import { asJson, ignoring, parseLine, type Docker } from './docker';
import { checkEngine, describeNeeds, kernelWarnings, memoryProblem, readInotifyLimit, MORE_INOTIFY } from './engine';
import { ensureGitFront, isFrontCurrent, readPlace, renewFront } from './front';
import type { createLocal } from './local';
import { readNetwork } from './readNetwork';

const LOG_LINES = 8;
const LINE_LENGTH = 200;
const State = v.object({ status: v.string(), restarts: v.number() });

/** Rejects if the node's container has ended or keeps restarting, and then stops it. */
export async function checkBoot(docker: Docker, node: Container, signal: AbortSignal): Promise<void> {
  const format = asJson({ status: '.State.Status', restarts: '.RestartCount' });
  const { status, restarts } = parseLine(State, (await docker(['inspect', format, node.container], { signal }))[0]);
  if (restarts < 2 && !['restarting', 'exited', 'dead'].includes(status)) return;
  const log = await describeLog(docker, node, signal);
  await docker(['stop', '-t', '0', node.container], { signal }).catch(ignoring(/./));
  throw new ClusterError(
    `${node.name} stopped while booting and is now powered off. ${log}\nWhen the cause is fixed, power it on and run Resume Setup.`,
    { code: 'unitFailed', remedy: 'powerOnNode' },
  );
}

/** What is known about a node that runs but accepts no login. */
export async function explainNoLogin(
  docker: Docker,
  dialer: Dialer,
  node: Container,
  signal: AbortSignal,
): Promise<string> {
  const ask = ['exec', node.container, 'ss', '-Hltn', `sport = :${SSH_PORT}`];
  const isListening = (await docker(ask, { signal }).catch(ignoring(/./))).length > 0;
  const log = await describeLog(docker, node, signal);
  if (!isListening || (await dialer.probe(node.address, signal))) return log;
  return (
    `The node runs, but VS Code can't reach the port that Docker has published for it, ${LOOPBACK}:${publishedPorts(node.address).get(SSH_PORT) ?? ''}. ` +
    "In a Dev Container that uses the host's Docker, destroy the cluster, then reopen the folder locally or use Docker in Docker. " +
    `Otherwise check your firewall and VPN. ${log}`
  );
}

async function describeLog(docker: Docker, node: Container, signal: AbortSignal): Promise<string> {
  const lines: string[] = [];
  const onLine = (line: string): void => void lines.push(stripVTControlCharacters(line).trim().slice(0, LINE_LENGTH));
  await docker(['logs', '--tail=50', node.container], { signal, onLine }).catch(ignoring(/./));
  // Each restart repeats the same lines.
  const last = [...new Set(lines.filter(Boolean).reverse())].slice(0, LOG_LINES).reverse().join('\n');
  if (last === '') return 'Its log is empty.';
  return `Its last log lines:\n${last}${/too many open files/i.test(last) ? `\n${MORE_INOTIFY}` : ''}`;
}

const MAX_BYTES = 2 ** 20;

/** The certificates of a PEM or DER file. Anything else in it, such as a private key, is left out. @throws ClusterError invalidInput */
export async function readAuthorities(setting: string): Promise<string[]> {
  const file = setting.trim().replace(/^~(?=[/\\])/, homedir);
  if (file === '') return [];
  const refuse = (problem: string): never => {
    throw invalidInput(`${file} ${problem}. Correct the setting deis.local.caFile.`);
  };
  const unreadable = (error: unknown): never => refuse(`can't be read (${nodeCode(error)})`);
  if (!path.isAbsolute(file)) refuse('is not a full path');
  const found = await stat(file).catch(unreadable);
  if (!found.isFile() || found.size > MAX_BYTES) refuse('is not a file of at most 1 MiB');
  const bytes = await readFile(file).catch(unreadable);
  try {
    const blocks = decodeText(bytes).match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [bytes];
    return blocks.map((block) => new X509Certificate(block).toString());
  } catch {
    return refuse('is not a certificate in PEM or DER format');
  }
}

/** The user's Docker as core knows it. `caFile` reads the setting of that name. */
export const createComputer = (
  { docker, image, containers, dialer }: ReturnType<typeof createLocal>,
  caFile = (): string => '',
): Computer => ({
  async check(nodes, signal) {
    const engine = await checkEngine(docker, signal);
    const others = nodes === 0 ? [] : (await containers.list(undefined, signal)).filter(isOn);
    return {
      id: engine.id,
      title: `Docker ${engine.version}`,
      problem: memoryProblem(engine, nodes) ?? (await readAuthorities(caFile()).then(() => undefined, messageOf)),
      warnings: kernelWarnings(engine, nodes + others.length, await readInotifyLimit(engine)),
    };
  },
  checkBoot: async (tag, name, signal) => checkBoot(docker, named(await containers.list(tag, signal), name), signal),
  explainNoLogin: async (tag, name, signal) =>
    explainNoLogin(docker, dialer, named(await containers.list(tag, signal), name), signal),
  readNetwork: async (tag, signal) =>
    openNetwork(docker, { tag, nodes: await containers.list(tag, signal) }, caFile(), signal),
  describe: describeNeeds,
  appPort: appPortAt,
  loadPerProcessor: () => (os.loadavg()[0] ?? 0) / Math.max(1, os.cpus().length),
  openGitPort: (cluster, signal) => ensureGitFront(docker, cluster, signal),
  front: {
    isCurrent: (tag, signal) => isFrontCurrent(docker, tag, signal),
    renew: (tag, signal) => renewFront(docker, tag, signal),
  },
  has: async (tag, signal) => (await containers.listTags(signal)).includes(tag),
  removeAll: (tag, signal) => containers.destroy(tag, signal),
  image,
});

const isOn = ({ status }: Container): boolean => status === 'active';

function named(nodes: readonly Container[], name: string): Container {
  const node = nodes.find((each) => each.name === name);
  if (node === undefined) throw notFound(`The container of ${name} is gone. Run Replace Node.`);
  return node;
}

async function openNetwork(
  docker: Docker,
  { tag, nodes }: { readonly tag: string; readonly nodes: readonly Container[] },
  caFile: string,
  signal: AbortSignal,
): Promise<ComputerNetwork> {
  const place = await readPlace(docker, tag, blockOf(nodes[0]?.address ?? ''), signal);
  const { notes, ...settings } = await readNetwork(docker, place, signal);
  const wanted = { ...settings, authorities: await readAuthorities(caFile) };
  return {
    notes,
    async findOutdated() {
      const running = nodes.filter(isOn);
      const applied = await Promise.all(running.map((node) => readAppliedNetwork(docker, node, signal)));
      return running.filter((_, index) => !isDeepStrictEqual(applied[index], wanted)).map(({ name }) => name);
    },
    async applyTo(name) {
      const node = named(nodes, name);
      const applied = await readAppliedNetwork(docker, node, signal);
      if (!isDeepStrictEqual(applied, wanted)) await applyNetwork(docker, node, { applied, wanted }, signal);
    },
  };
}
