import assert from 'node:assert/strict';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import net, { type AddressInfo, type Server, type Socket } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { runGit } from '../../../src/adapters/git/runGit';
import { isCancelled } from '../../../src/core/model/errors';
import { SUITE_LIMIT } from '../../suiteLimit';

/** Stands for a git that waits for its ssh. It ends when its connection does, and sends its process id. */
const STUCK = `process.on('SIGTERM', () => undefined);
require('node:net').connect(Number(process.argv[1]), '127.0.0.1').write(String(process.pid));`;

/** Stands for the program of Windows. It writes down its arguments. */
const TASKKILL = `#!/bin/sh
echo "$@" > "$0.called"
kill -9 "$2"
`;

describe('cancelling git', SUITE_LIMIT, () => {
  const { PATH } = process.env;
  const platform = Object.getOwnPropertyDescriptor(process, 'platform') ?? {};
  let folder: string;
  let server: Server;
  let socket: Socket | undefined;

  beforeEach(async () => {
    folder = mkdtempSync(path.join(os.tmpdir(), 'deis-git-'));
    server = net.createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
  });
  afterEach(() => {
    Object.defineProperty(process, 'platform', platform);
    process.env['PATH'] = PATH;
    socket?.destroy();
    server.close();
    rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  });

  /** Starts a git that does not end by itself, and cancels it. Resolves with its process id. */
  async function cancel(): Promise<string> {
    const controller = new AbortController();
    const { port } = server.address() as AddressInfo;
    const git = runGit(['-e', STUCK, String(port)], { program: process.execPath, folder, signal: controller.signal });
    const refused = assert.rejects(git, isCancelled);
    [socket] = (await once(server, 'connection')) as [Socket];
    const [pid] = (await once(socket, 'data')) as [Buffer];
    controller.abort();
    await refused;
    return pid.toString();
  }

  it('a cancelled git push is reported at once, even if git does not end', async () => {
    await cancel();
    assert.equal(socket?.closed, false);
  });

  it(
    'on Windows, a cancelled git push ends git with all programs that it has started',
    { skip: process.platform === 'win32' && 'the stand-in for taskkill is a shell script' },
    async () => {
      const taskkill = path.join(folder, 'taskkill');
      writeFileSync(taskkill, TASKKILL);
      chmodSync(taskkill, 0o755);
      process.env['PATH'] = `${folder}${path.delimiter}${PATH ?? ''}`;
      Object.defineProperty(process, 'platform', { ...platform, value: 'win32' });

      const pid = await cancel();

      if (socket?.closed === false) await once(socket, 'close');
      assert.equal(readFileSync(`${taskkill}.called`, 'utf8').trim(), `/PID ${pid} /T /F`);
    },
  );
});
