/** `console` and `pg:psql`, for the app `shop`. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { PORTS } from '../../../src/protocol';
import { sqlAsApp } from '../rig/database';
import { eventually } from '../rig/eventually';
import type { OpenCluster } from '../rig/window';
import { addOrders } from './data';
import { atTerminal } from './profile';
import { aliasAt } from './shell';

const CTRL_C = '\x03';
const CTRL_P = '\x10';

export async function usesRepl(t: TestContext, host: string): Promise<void> {
  // A preview would show a completion without Tab.
  const start = `node -e 'repl.start({ preview: false, breakEvalOnSigint: true })'`;
  const repl = atTerminal(t, host, `deis console -a shop "${start}"`);
  await repl.shows(/> /);
  await repl.type('process.stdout.getWindowSize().join("x")\r', /'100x30'/);
  await repl.type('void process.stdout.on("resize", () => console.log("now", process.stdout.columns))\r', /undefined/);
  repl.resize(132, 43);
  await repl.shows(/now 132/);
  await repl.type('process.platf', /platf/);
  await repl.type('\t', /orm/);
  await repl.type('\r', /'linux'/);
  await repl.type('"ä".toUpperCase()\r', /'Ä'\r\n/);
  await repl.type(CTRL_P, /toUpperCase/);
  await repl.type('; console.log(6 * 7); for (;;);\r', /42\r\n/);
  await repl.type(CTRL_C, /interrupted/);
  assert.equal(await repl.exitCodeAfter('process.exit(7)\r'), 7);

  const task = atTerminal(t, host, `deis console -a shop 'echo started; sleep 600; exit 5'`);
  await task.shows(/started/);
  assert.equal(await task.exitCodeAfter(CTRL_C), 130);
}

export async function endsWithConnection(t: TestContext, host: string, listLeft: () => Promise<string[]>) {
  const shell = atTerminal(t, host, 'deis console -a shop');
  await shell.shows(/[#$] /);
  await shell.type('echo "port $PORT"; sleep 600\r', /port 8080/);
  assert.notDeepEqual(await listLeft(), ['', '0']);
  shell.close();
  await eventually(async () => assert.deepEqual(await listLeft(), ['', '0']), 30_000);

  assert.match((await aliasAt(host)('console', '-a', 'shop')).stderr, /needs a terminal.*Copy Alias/);
  const forced = await aliasAt(host, 2222, ['-tt'])('pg:dump', '-a', 'shop');
  assert.deepEqual([/A terminal would damage/.test(forced.stdout), forced.code], [true, 1]);
}

export async function mendsRow(t: TestContext, cluster: OpenCluster, host: string): Promise<void> {
  await addOrders(cluster);
  const readNote = () => sqlAsApp(cluster, 'shop', 'SELECT note FROM orders WHERE id = 1');
  const runScript = (sql: string) => aliasAt(host).start(['pg:psql', '-a', 'shop'], sql).ended;
  const setNote = (note: string): string => `UPDATE orders SET note = '${note}' WHERE id = 1;`;
  const failed = await runScript(`${setNote('first')}\nSELECT slip;\n${setNote('second')}\n`);
  assert.deepEqual([failed.stdout, failed.code], ['UPDATE 1\n', 3], failed.stderr);
  assert.match(failed.stderr, /:2: ERROR: +column "slip"/);
  assert.match(await readNote(), /first$/);

  const psql = atTerminal(t, host, 'deis pg:psql -a shop');
  await psql.shows(/app_shop=> /);
  await psql.type('TABLE ord\t', /ers/);
  await psql.type(' LIMIT 0;\r', /\(0 rows\)/);
  await psql.type("DO $$ BEGIN RAISE NOTICE 'asleep %', 1; PERFORM pg_sleep(600); END $$;\r", /asleep 1/);
  await psql.type(CTRL_C, /canceling statement[^]*=> /);
  await psql.type(`${setNote('Müller')}\r`, /UPDATE 1/);
  assert.equal(await psql.exitCodeAfter('\\q\r'), 0);
  assert.match(await readNote(), /Müller$/);
}

export async function keepsPsqlFromNode(cluster: OpenCluster, node: { name: string; address: string }): Promise<void> {
  await addOrders(cluster);
  const runScript = (sql: string) => aliasAt(node.address).start(['pg:psql', '-a', 'shop'], sql).ended;
  const files = ['/tmp/of-node', '/var/tmp/of-node', '/etc/of-node', '/usr/local/of-node', '/run/of-node'];
  await cluster.onNode(node.name, 'sudo', 'touch', ...files);
  const connect = (port: number): string =>
    `\\! nc -w 2 ${node.address} ${port} < /dev/null > /dev/null; echo "${port}: $?"`;
  const { stdout, stderr } = await runScript(
    [
      `\\! id -u; ls ${files.join(' ')} /run/docker.sock`,
      connect(PORTS.router),
      connect(PORTS.peers),
      "\\copy (SELECT 1) TO '/tmp/of-psql'",
      "\\copy orders (note) FROM '/etc/of-node'",
    ].join('\n'),
  );
  assert.equal(stdout, `65534\n${PORTS.router}: 0\n${PORTS.peers}: 1\nCOPY 1\n`, stderr);
  assert.match(stderr, /error: \/etc\/of-node: No such file/);
  assert.equal(await cluster.onNode(node.name, 'sudo', 'find', '/tmp', '-name', 'of-psql'), '');
}
