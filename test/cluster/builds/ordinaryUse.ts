/** What an app writes in ordinary use must not make the gate refuse its next change. */
import assert from 'node:assert/strict';
import { BUSYBOX, LABEL } from '../../../src/agent/docker/containers';
import { nodesOf } from '../rig/nodes';
import { context, type OpenCluster } from '../rig/window';

/** Each process gets a folder with its own name, at the top, where it can hide no file of the app. */
const MARK = `${BUSYBOX} mkdir /marked-$0 && echo data > /marked-$0/file && echo /marked-$0`;
const UNMARK = `${BUSYBOX} rm -r /marked-$0`;

/** The script gets the container's id as `$0`. Gives the lines that it has printed. */
async function inHealthyProcesses(cluster: OpenCluster, app: string, version: number, script: string) {
  const filters = `-f health=healthy -f label=${LABEL.app}=${app} -f label=${LABEL.version}=${version}`;
  const loop = `for id in $(docker ps -q ${filters}); do docker exec --user 0 $id ${BUSYBOX} sh -c "$0" $id; done`;
  const nodes = await nodesOf(cluster.id);
  const printed = await Promise.all(nodes.map(({ name }) => cluster.onNode(name, 'sh', '-ec', loop, script)));
  return printed.flatMap((text) => text.split('\n')).filter((line) => line !== '');
}

/**
 * Call it before the requests, and its result after them. That asks the gate about a restart, and replaces no process. The gate skips what
 * was written before a process was healthy, so each process first gets a file of the test. The gate must name those, and nothing else.
 */
export async function watchFiles(cluster: OpenCluster, app: string): Promise<() => Promise<void>> {
  const { operator, id } = cluster;
  const [{ version } = assert.fail()] = (await operator.apps.readDetails(id, app, context.signal)).releases;
  const marks = await inHealthyProcesses(cluster, app, version, MARK);
  assert.ok(marks.length > 0, `${app} has no healthy process.`);
  return async () => {
    const verdict = await operator.ask(id, 'checks', 'checkChange', { apps: [{ kind: 'restart', app }] }, context);
    const named = verdict.refusals.flatMap(({ facts }) => facts.map(({ name }) => name));
    const expected = `The gate should name only ${marks.join(', ')}: ${JSON.stringify(verdict)}`;
    assert.deepEqual([named.sort(), verdict.warnings], [marks.sort(), []], expected);
    await inHealthyProcesses(cluster, app, version, UNMARK);
  };
}
