/**
 * Runs in the rig, and prints the rows of the bench as JSON. One node is the leader and has all 20 apps, which is the most that a node
 * has to do. Argument: the folder of an agent without the loops of the checks.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { approverOfApi, NO_CONSENT } from '../../../src/core/model/gate';
import { runCommand } from '../../../src/core/ssh/command';
import { connectionFor } from '../../../src/core/ssh/nodes';
import { installCommand, PORTS, UPLOAD_COMMAND } from '../../../src/protocol';
import { LOOPBACK, publishedPorts } from '../../../src/providers/local/addresses';
import { eventually } from '../../cluster/rig/eventually';
import { withLogin } from '../../cluster/rig/login';
import { bareNodes, dialer } from '../../cluster/rig/nodes';
import { SingleNode } from '../../cluster/rig/singleNode';

const APPS = Array.from({ length: 20 }, (_, index) => `app${index}`);
/** A new agent looks at all apps after 15 s, and then every five minutes. So this time has one round. */
const IDLE_SECONDS = 300;
const SAMPLES = 10;

/** Each process writes 100 files in 10 folders, and an SQLite database. /cgi-bin/hang never answers. */
const START = `for folder in $(seq 10); do mkdir -p /data/$folder; for file in $(seq 10); do echo text > /data/$folder/$file; done; done
{ printf 'SQLite format 3\\0'; yes | head -c 4080; } > /data/shop.db
[ -z "$HANGS" ] || echo '<script src="/cgi-bin/hang"></script>' > /www/index.html
exec httpd -f -p 8080 -h /www`;
const FILES = {
  'start.sh': START,
  hang: '#!/bin/sh\nsleep 60\n',
  'index.html': '<link rel="stylesheet" href="/site.css">',
  'site.css': 'p {}',
  Dockerfile: `FROM busybox\nCOPY . /www/\nRUN mkdir /www/cgi-bin && install /www/hang /www/cgi-bin\nEXPOSE 8080\nCMD sh /www/start.sh\n`,
};

/** Prints the nanoseconds that the agent's threads have run, and its anonymous memory in kB. */
const READ_AGENT = `cd /proc/$(systemctl show --value --property=MainPID deis-agent)
awk '{ sum += $1 } END { printf "%.0f ", sum }' task/*/schedstat; awk '/^RssAnon/ { print $2 }' status`;

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

const [machine = assert.fail()] = await bareNodes('benchchecks', 1);
const rows = await withLogin(dialer, machine, async (connection) => {
  const port = publishedPorts(machine.address).get(PORTS.router) ?? assert.fail();
  // Each change that ends a process erases its SQLite database.
  const approver = approverOfApi({ ...NO_CONSENT, lifted: ['erasesFiles'] }, () => undefined);
  const node = new SingleNode(connectionFor(connection, { approver }), { host: LOOPBACK, port });

  async function measureIdle(folder: string) {
    await runCommand(connection, UPLOAD_COMMAND, { stdin: readFileSync(`${folder}/agent.cjs`, 'utf8') });
    await runCommand(connection, installCommand(machine.address), { timeoutMs: 180_000 });
    const read = async () => (await node.shell(READ_AGENT)).split(' ').map(Number);
    await sleep(5_000);
    const samples = [await read()];
    const start = performance.now();
    while (samples.length <= SAMPLES) samples.push(await sleep((IDLE_SECONDS * 1000) / SAMPLES).then(read));
    const usedMs = ((samples.at(-1)?.[0] ?? NaN) - (samples[0]?.[0] ?? NaN)) / 1e6;
    const megabytes = median(samples.map(([, kilobytes = NaN]) => kilobytes / 1024));
    return { percent: (100 * usedMs) / (performance.now() - start), megabytes };
  }

  /** These two calls are all that the checks add to a deploy. */
  async function timeChecks(app: string): Promise<number> {
    const start = performance.now();
    await node.call('checkApp', { app, moment: 'beforeDeploy' });
    const { warnings } = await node.call('checkApp', { app, moment: 'afterDeploy' });
    assert.deepEqual(
      warnings.map(({ subject }) => subject),
      ['/data/shop.db'],
    );
    return (performance.now() - start) / 1000;
  }

  await node.form(machine.address);
  const [first = '', ...others] = APPS;
  await node.deploy(first, FILES);
  const image = await node.shell(`docker ps --filter name=${first}_ --format '{{.Image}}' | head -n 1`);
  await Promise.all(
    others.map(async (app) => {
      await node.call('createApp', { app });
      await eventually(() => node.deployImage(app, image));
    }),
  );
  const seconds = [];
  for (const app of APPS) seconds.push(await timeChecks(app));
  const without = await measureIdle(process.argv[2] ?? assert.fail());
  const real = await measureIdle('dist');
  await node.job('setConfig', { app: first, values: { HANGS: 'yes' } });

  return [
    { name: 'checks of a deploy', value: median(seconds), unit: 's', limit: 2 },
    { name: 'the same, if the page hangs', value: await timeChecks(first), unit: 's', limit: 2 },
    { name: 'idle agent with 20 apps, without checks', value: without.percent, unit: '% of a core' },
    { name: 'with checks', value: real.percent, unit: '% of a core', recorded: 3.1, margin: 2 },
    { name: 'with checks, against without', value: real.percent / without.percent, unit: '×', recorded: 1.15 },
    { name: 'its memory without checks', value: without.megabytes, unit: 'MB' },
    { name: 'with checks', value: real.megabytes, unit: 'MB', limit: without.megabytes + 5 },
  ];
});

// The node ends with the rig.
process.stdout.write(JSON.stringify(rows), () => process.exit());
