import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import { ClusterError } from '../../src/core/model/errors';
import type { NodeConnection, ShellChannel } from '../../src/core/ports/nodeConnection';
import { NodeTerminal } from '../../src/ui/terminals/nodeTerminal';

/** The remote shell, controlled by the test. */
class FakeShell implements ShellChannel {
  readonly written: string[] = [];
  readonly sizes: string[] = [];
  isDisposed = false;
  print: (text: string) => void = () => undefined;
  exit: (exitCode: number | undefined, reason?: string) => void = () => undefined;

  write(text: string): void {
    this.written.push(text);
  }
  resize(columns: number, rows: number): void {
    this.sizes.push(`${columns}x${rows}`);
  }
  onData(listener: (text: string) => void): void {
    this.print = listener;
  }
  onExit(listener: (exitCode: number | undefined, reason?: string) => void): void {
    this.exit = listener;
  }
  dispose(): void {
    this.isDisposed = true;
  }
}

class FakeNode {
  readonly shells: FakeShell[] = [];
  isAnswering = true;
  isReachable = true;
  /** Connections that have not been disposed. */
  openConnections = 0;

  readonly connect = async (): Promise<NodeConnection> => {
    await setImmediate();
    if (!this.isReachable) {
      throw new ClusterError('deis-1 does not answer on port 22. Is it powered off?', { code: 'sshUnreachable' });
    }
    const shell = new FakeShell();
    this.shells.push(shell);
    this.openConnections += 1;
    const connection: Partial<NodeConnection> = {
      openShell: () => Promise.resolve(shell),
      tunnel: () => Promise.reject(new Error('No test here needs a tunnel.')),
      onClose: () => ({ dispose: () => undefined }),
      dispose: () => (this.openConnections -= 1),
      exec: () =>
        this.isAnswering
          ? Promise.resolve({ exitCode: 0, signal: null, stdout: '', stderr: '' })
          : Promise.reject(new ClusterError('deis-1 did not answer in time.', { code: 'timedOut' })),
    };
    return connection as NodeConnection; // Only the methods that a terminal uses.
  };
}

describe('The SSH terminal', () => {
  const log = { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined };
  let node: FakeNode;
  let terminal: NodeTerminal;
  let screen: string;
  const shell = (): FakeShell => node.shells.at(-1) ?? assert.fail('no shell was opened');
  const settle = async (): Promise<void> => {
    for (let i = 0; i < 10; i++) await setImmediate();
  };

  beforeEach(async () => {
    node = new FakeNode();
    const options = { operator: { connect: node.connect }, clusterId: 'c', nodeName: 'deis-1', log, silenceMs: 5 };
    terminal = new NodeTerminal(options);
    screen = '';
    terminal.onDidWrite((text) => (screen += text));
    terminal.open({ columns: 100, rows: 30 });
    await settle();
  });
  afterEach(() => terminal.close());

  it('the terminal transmits input, output and window size', () => {
    terminal.handleInput('ls\r');
    shell().print('\x1b[32mgreen\x1b[0m');
    terminal.setDimensions({ columns: 120, rows: 40 });

    assert.deepEqual(shell().written, ['ls\r']);
    assert.ok(screen.endsWith('\x1b[32mgreen\x1b[0m'));
    assert.deepEqual(shell().sizes, ['100x30', '120x40']);
  });

  it('the terminal shows the exit code and reconnects on Enter', async () => {
    shell().exit(3);
    assert.match(screen, /The shell on deis-1 exited with code 3\. Press Enter to reconnect/);

    terminal.handleInput('\r');
    await settle();

    assert.equal(node.shells.length, 2);
    assert.equal(node.shells[0]?.isDisposed, true);
  });

  it('keys that are typed while the terminal connects are sent in order, except for those before Ctrl+C', async () => {
    shell().exit(0);

    for (const keys of ['\r', 'reboot', '\x03', 'up', 'time\r']) terminal.handleInput(keys);
    await settle();
    terminal.handleInput('ls');

    assert.deepEqual(shell().written, ['uptime\r', 'ls']);
  });

  it('keys that are typed during a failed attempt are not sent after the next one', async () => {
    shell().exit(0);
    node.isReachable = false;
    for (const keys of ['\r', 'reboot\r']) terminal.handleInput(keys);
    await settle();

    node.isReachable = true;
    terminal.handleInput('\r');
    await settle();

    assert.equal(node.shells.length, 2);
    assert.deepEqual(shell().written, []);
  });

  it('Ctrl+D closes the terminal after the shell has exited', () => {
    let isClosed = false;
    terminal.onDidClose(() => (isClosed = true));
    shell().exit(0);

    terminal.handleInput('\x04');

    assert.equal(isClosed, true);
  });

  it('the terminal reports when a node stops responding and when it responds again', async () => {
    node.isAnswering = false;
    terminal.handleInput('ls\r');
    while (!screen.includes('is not responding')) await setImmediate();
    assert.match(screen, /deis-1 is not responding\./);

    shell().print('file');

    assert.match(screen, /deis-1 is responding again\.[\s\S]*file$/);
  });

  it('the terminal does not report a busy command as an unresponsive node', async () => {
    terminal.handleInput('sleep 100\r');
    await new Promise((resolve) => setTimeout(resolve, 30));

    assert.doesNotMatch(screen, /is not responding/);
  });

  it('the terminal shows why the connection was lost and why reconnecting failed', async () => {
    shell().exit(undefined, 'keep-alive time-out');
    assert.match(screen, /Connection to deis-1 lost: keep-alive time-out\./);

    node.isReachable = false;
    terminal.handleInput('\r');
    await settle();

    assert.match(screen, /deis-1 does not answer on port 22\. Is it powered off\?/);
  });

  it('the terminal releases its connection when the shell exits', () => {
    assert.equal(node.openConnections, 1);

    shell().exit(0);

    assert.equal(node.openConnections, 0);
  });

  it('the terminal leaves no connection open when it is closed while connecting', async () => {
    const late = new NodeTerminal({ operator: { connect: node.connect }, clusterId: 'c', nodeName: 'deis-1', log });
    late.open(undefined);
    late.close();
    await settle();

    assert.equal(shell().isDisposed, true);
    assert.equal(node.openConnections, 1, 'the connection of the other terminal');
  });
});
