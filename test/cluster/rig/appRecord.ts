import assert from 'node:assert/strict';
import type { AppRecord } from '../../../src/agent/cluster/appRecord';
import { nodesOf } from './nodes';
import type { OpenCluster } from './window';

/** Reads what the agents have stored about an app from Swarm itself, on the first node. */
export async function readAppRecord(cluster: OpenCluster, app: string): Promise<AppRecord> {
  const [{ name } = assert.fail('The cluster has no node.')] = await nodesOf(cluster.id);
  const format = '--format={{index .Spec.Labels "deis.record"}}';
  return JSON.parse(await cluster.onNode(name, 'docker', 'config', 'inspect', format, `deis.app.${app}`)) as AppRecord;
}
