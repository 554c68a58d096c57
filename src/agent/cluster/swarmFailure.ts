/** If Swarm fails to start, Docker runs on without it and never tries again. */
import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { SWARM_FOLDER, type SwarmFailure } from '../../protocol/upkeep';
import type { OwnSwarm } from './members';
import { fallBackTo } from '../system/unexpected';

/** A Swarm that has restarted and waits for a leader also has the state `error`, but it knows its node. */
export const hasFailed = ({ LocalNodeState, NodeID }: OwnSwarm): boolean => LocalNodeState === 'error' && NodeID === '';

const isCertificateExpired = (): Promise<boolean> =>
  readFile(`${SWARM_FOLDER}/certificates/swarm-node.crt`)
    .then((pem) => Date.parse(new X509Certificate(pem).validTo) < Date.now())
    .catch(fallBackTo(false));

/** `own` is absent if Swarm runs. It can run with an expired certificate after the machine was suspended. */
export async function findSwarmFailure(own: OwnSwarm | undefined): Promise<SwarmFailure | undefined> {
  if (await isCertificateExpired()) return { reason: 'its certificate has expired', isExpired: true };
  return own !== undefined && hasFailed(own) ? { reason: own.Error.slice(0, 300), isExpired: false } : undefined;
}
