import assert from 'node:assert/strict';
import { it } from 'node:test';
import { SWARM_FOLDER } from '../../../src/protocol/upkeep';
import { parseEnvFile } from '../../../src/core/parse/envFile';
import { assertCertificatesLast, NODE_CERTIFICATE } from '../setup/certificates';
import { assertFormed, namesOf } from '../setup/formed';
import { deploy, siteOf, visit } from '../apps/apps';
import { eventually } from '../rig/eventually';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';

const NAMES = namesOf('late', 3);
const SETTLE_MS = 90_000;

/** Starts Docker and the agent without the address $1, and notes what became of Swarm. */
const START_WITHOUT_ADDRESS = `set -- $(ip -o -4 address show to "$1"); ip route save > /run/routes
systemctl stop deis-agent docker
ip address del "$4" dev "$2"
systemctl start docker deis-agent
state=$(docker info --format '{{.Swarm.LocalNodeState}}')
ip address add "$4" dev "$2"; ip route restore < /run/routes
echo "$state" > /run/swarm-state`;

/** The nodes share the computer's clock. So the swarm gets an authority with which the test can sign for the past. Prints it. */
const USE_OWN_AUTHORITY = `cd /root
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=swarm-ca -not_before 20200101000000Z -days 7300 \
  -addext keyUsage=keyCertSign,cRLSign -keyout ca.key -out ca.crt
docker swarm ca --rotate --quiet --cert-expiry 2160h --ca-cert ca.crt --ca-key ca.key > /dev/null
cat ca.crt ca.key`;

const EXPIRE = `systemctl stop deis-agent docker; cd /root; printf '%s\\n' "$1" > ca.pem
openssl x509 -in ${NODE_CERTIFICATE} -CA ca.pem -not_before 20210101000000Z -not_after 20210401000000Z -out expired.crt
cp expired.crt ${NODE_CERTIFICATE}`;

const STOP = 'systemctl stop deis-agent docker.socket docker';
const START = 'systemctl start --no-block docker deis-agent';

it('A swarm that does not start by itself', async (story) => {
  const operator = await openOperator('late');
  const { id } = await operator.clusters.create(swarmSpec('late', { instances: 3 }), context);
  story.after(() => operator.clusters.destroy(id, context).finally(() => operator.dispose()));
  const cluster = openCluster(operator, id);
  const { address } = await deploy(cluster, 'site', siteOf('here'));

  const shell = (name: string, script: string, ...words: string[]) =>
    cluster.onNode(name, 'sudo', 'sh', '-ec', script, 'sh', ...words);
  const onEach = (names: readonly string[], script: string, ...words: string[]) =>
    Promise.all(names.map((name) => shell(name, script, ...words)));
  const settled = <T>(attempt: () => Promise<T>) => eventually(attempt, SETTLE_MS);
  /** Each step leaves three managers and the app. */
  const step = (title: string, work: () => Promise<void>) =>
    story.test(title, async () => {
      try {
        await work();
        await settled(async () => {
          await assertFormed(cluster, NAMES);
          assert.equal(await visit(address), '200 here');
        });
      } catch (error) {
        const journals = await onEach(NAMES, 'journalctl -n 12 -u deis-agent; journalctl -n 20 -u docker');
        throw new Error(`${String(error)}\n${journals.join('\n')}`, { cause: error });
      }
    });

  await step('has certificates for ten years on every node', () => assertCertificatesLast(cluster));

  await step('is recovered with its app after all certificates of 90 days have expired', async () => {
    const authority = await shell('late-1', USE_OWN_AUTHORITY);
    await assertCertificatesLast(cluster, 90);
    await onEach(NAMES, EXPIRE, authority);
    await onEach(NAMES, START);
    await settled(async () => {
      const { left } = await operator.repairs.find(id, context);
      assert.match(left.join(' '), /expired.*expired.*expired.*run Recover Quorum/);
      assert.equal((await cluster.look()).state, 'noQuorum');
    });

    await operator.recovery.recover(id, context);

    await assertCertificatesLast(cluster);
  });

  await step('takes a node back whose private address came after Docker', async () => {
    const { name, privateAddress = '' } = (await cluster.look()).nodes[1] ?? assert.fail();
    await shell(
      name,
      'printf %s "$1" > /run/late; systemd-run sh /run/late "$2"',
      START_WITHOUT_ADDRESS,
      privateAddress,
    );
    assert.equal(await settled(() => shell(name, 'cat /run/swarm-state')), 'error');
  });

  await step('gets a node with a damaged certificate back from Repair Cluster', async () => {
    await shell('late-3', `${STOP}; echo damaged > ${NODE_CERTIFICATE}; ${START}`);
    await settled(async () => {
      assert.match((await cluster.look()).nodes[2]?.upkeep?.startFailure ?? '', /certificate/);
      assert.deepEqual((await operator.repairs.find(id, context)).missing, ['late-3 as a manager of the swarm']);
    });

    await operator.repairs.restore(id, context);

    await assertCertificatesLast(cluster);
  });

  await step('keeps a readable copy of the newer state that a recovery discards', async () => {
    const values = { SECRET: 'only "here"\n$HOME \\n' };
    const newer = ['late-2', 'late-3'];
    await onEach(NAMES, `rm -rf ${SWARM_FOLDER}-before-recovery-*`);
    await shell('late-1', STOP);
    await settled(() => operator.apps.create(id, 'newer', context));
    await operator.apps.setConfig(id, 'newer', values, context);
    await settled(() => onEach(newer, 'grep -q SECRET /var/lib/deis/config/newer.*.env'));
    await onEach(newer, STOP);
    await shell('late-1', START);
    assert.match((await settled(() => operator.recovery.forecast(id, context.signal))).advice ?? '', /git keys/);

    await operator.recovery.recover(id, context, { force: true });
    await onEach(newer, START);

    await settled(() => assertFormed(cluster, NAMES));
    assert.equal((await operator.apps.list(id, context.signal)).length, 1);
    for (const name of newer) {
      const inCopy = (script: string) => shell(name, `cd ${SWARM_FOLDER}-before-recovery-*; ${script}`);
      assert.deepEqual(parseEnvFile(await inCopy('cat newer.env')), { values: new Map(Object.entries(values)) });
      assert.match(await inCopy('cat summary.txt'), /App newer\n {2}v1, .*SECRET/);
      assert.equal(await inCopy('stat -c %a .'), '700');
      assert.match(await inCopy('ls raft/*'), /\.wal/);
    }
  });
});
