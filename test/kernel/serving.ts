import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { SingleNode } from '../cluster/rig/singleNode';

const MEMORY = `cd /sys/fs/cgroup; cut -d ' ' -f 1 /proc/uptime; free -m
awk 'FILENAME ~ /swap/ { print "swap", int($1 / 2^20) } $1 == "anon" { printf "%.40s ", FILENAME }
  $1 == "anon" || $1 == "file" { printf "%s %d ", $1, $2 / 2^20 }' $(for g in *.slice deisapps.slice/*.scope; do echo $g/memory.stat $g/memory.swap.current; done)`;

/** During the work, the process with the id `steady` must answer every request for the app of that name. */
export async function checkServing(
  t: TestContext,
  node: SingleNode,
  steady: string,
  work: () => Promise<unknown>,
): Promise<void> {
  const pages: Promise<string>[] = [];
  const timer = setInterval(() => pages.push(node.visit('steady').catch(String)), 500);
  try {
    await work();
  } finally {
    clearInterval(timer);
    t.diagnostic(`${pages.length} requests. Uptime and memory: ${await node.shell(MEMORY).catch(String)}`);
  }
  assert.deepEqual(new Set(await Promise.all(pages)), new Set([steady]));
}
