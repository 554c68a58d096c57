/** Lets weeks pass for a router of the lab. It needs a C compiler. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { WORKER_SOCKET } from '../../../src/agent/router/haproxyConfig';
import { run } from '../../base/program';
import { eventually } from '../rig/eventually';
import { DEBIAN } from './lab';

const LIBRARY = '/usr/local/lib/fast-clock.so';

/** Gives the `launcher` for `startRouter`. */
export async function buildFastClock(): Promise<string[]> {
  await run('cc', '-shared', '-fPIC', '-o', DEBIAN + LIBRARY, 'test/cluster/router/fastClock.c');
  return ['env', `LD_PRELOAD=${LIBRARY}`];
}

/** Resolves when the clock of the router at `root` is so far ahead. */
export async function skipTo(root: string, ms: number): Promise<void> {
  writeFileSync(`${root}/run/skip`, `${ms}`);
  await eventually(async () => {
    const info = await text(connect(root + WORKER_SOCKET).end('show info\n'));
    assert.ok(Number(/Uptime_sec: (\d+)/.exec(info)?.[1]) * 1000 >= ms, info);
  });
}
