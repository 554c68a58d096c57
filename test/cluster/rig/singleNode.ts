import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import { installCommand, UPLOAD_COMMAND, type CallName, type Input, type StreamName } from '../../../src/protocol';
import { runCommand } from '../../../src/core/ssh/command';
import type { NodeConnection } from '../../../src/core/ports/nodeConnection';
import { callAgent, runStream } from '../../../src/platforms/swarm/client';
import type { Progress } from '../../../src/platforms/swarm/client/oneNode';
import { deployOnNode } from './deployOnNode';
import { eventually } from './eventually';

const { signal } = new AbortController();

/** Gets the text of each step, and each line of output. */
type OnText = (text: string) => void;

const showing = (onText?: OnText) => ({
  signal,
  onEvent: (event: Progress) => void ('text' in event && onText?.(event.text)),
});

/** A swarm of one node, on which all apps are neighbours. The extension makes no such cluster, so this talks to the agent. */
export class SingleNode {
  constructor(
    readonly connection: NodeConnection,
    private readonly router: { readonly host: string; readonly port: number },
  ) {}

  async shell(script: string): Promise<string> {
    return (await runCommand(this.connection, ['sudo', 'sh', '-c', script], { timeoutMs: 180_000 })).trim();
  }

  async form(privateAddress: string): Promise<void> {
    await runCommand(this.connection, UPLOAD_COMMAND, { stdin: readFileSync('dist/agent.cjs', 'utf8') });
    await runCommand(this.connection, installCommand(privateAddress), { timeoutMs: 180_000 });
    await callAgent(this.connection, 'init', {});
    await eventually(() => callAgent(this.connection, 'setClusterDomain', { domain: 'example.test' }));
  }

  call<Name extends CallName>(name: Name, input: Input<Name>) {
    return callAgent(this.connection, name, input);
  }

  job<Name extends StreamName>(name: Name, input: Input<Name>, archive?: Buffer, onText?: OnText) {
    return runStream(this.connection, name, input, {
      ...showing(onText),
      ...(archive && { archive: Readable.from([archive]) }),
    });
  }

  /** Leaves the app with one process. */
  async deploy(app: string, files: Readonly<Record<string, string | Buffer>>, onText?: OnText): Promise<void> {
    const tar = pack();
    for (const [name, content] of Object.entries(files)) tar.entry({ name }, content);
    tar.finalize();
    if ((await this.#find(app)) === undefined) await callAgent(this.connection, 'createApp', { app });
    await deployOnNode(this.connection, { app }, await buffer(tar), showing(onText));
    if ((await this.#find(app))?.scale['web'] !== 1) await this.job('scale', { app, counts: { web: 1 } });
  }

  deployImage(app: string, image: string): Promise<void> {
    return deployOnNode(this.connection, { app, counts: { web: 1 } }, image, showing());
  }

  /** What the tree shows of the app, by kind. */
  async incidents(app: string): Promise<Record<string, { id: string; detail: string } | undefined>> {
    return Object.fromEntries((await this.#find(app))?.incidents?.map((each) => [each.kind, each]) ?? []);
  }

  /** Uses a new connection. Rejects unless the status is 200. */
  async visit(app: string, path = '/', limit = AbortSignal.timeout(60_000)): Promise<string> {
    const headers = { host: `${app}.example.test` };
    const request = get({ ...this.router, path, headers, agent: false, signal: limit });
    const [reply] = (await once(request, 'response')) as [IncomingMessage];
    const page = await text(reply);
    assert.equal(reply.statusCode, 200, `${app} answered ${reply.statusCode}.`);
    return page;
  }

  /** Visits `path` of `UNRULY_APP`, and waits until another process answers. */
  async provokeRestart(app: string, path: string, timeoutMs = 120_000): Promise<void> {
    const before = await eventually(() => this.visit(app, path));
    await eventually(async () => assert.notEqual(await this.visit(app), before, `${app} still runs.`), timeoutMs);
  }

  async #find(app: string) {
    return (await callAgent(this.connection, 'apps', {})).apps.find(({ name }) => name === app);
  }
}
