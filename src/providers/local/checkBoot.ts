import { stripVTControlCharacters } from 'node:util';
import * as v from 'valibot';
import { ClusterError } from '../../core/model/errors';
import { SSH_PORT } from '../../core/model/network';
import type { Dialer } from '../../core/ports/nodeConnection';
import { LOOPBACK, publishedPorts } from './addresses';
import type { Container } from './containers';
import { asJson, ignoring, parseLine, type Docker } from './docker';
import { MORE_INOTIFY } from './engine';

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
