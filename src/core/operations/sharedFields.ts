import { createHash } from 'node:crypto';
import * as v from 'valibot';
import { invalidInput } from '../model/errors';
import { journalSchema, type Journal } from '../model/cluster/journal';
import { parseJson } from '../parse/reply';

/** The fields of the journal that are the same on all computers. The others describe one computer's own work. */
const FIELDS = [
  'spec',
  'nodes',
  'nodeChange',
  'machinesRequestedAt',
  'resizingNode',
  'domain',
  'ownersDomain',
  'dnsRecords',
  'reservedIp',
  'otherReservedIps',
  'reservedIpRequest',
  'sshKey',
  'firewallId',
  'arePortsOpened',
] as const;

const schema = v.pick(journalSchema, FIELDS);
export type SharedFields = v.InferOutput<typeof schema>;

/** Absent fields are set to undefined, so that the result replaces all shared fields of a journal. */
export const sharedFieldsOf = (journal: SharedFields): SharedFields =>
  Object.fromEntries(FIELDS.map((field) => [field, journal[field]])) as SharedFields;

/** Equal fields give equal texts, because the schema puts the keys in order. */
export const rosterText = (journal: SharedFields): string =>
  JSON.stringify({ version: 1, ...v.parse(schema, sharedFieldsOf(journal)) });

export const checksumOf = (journal: SharedFields): string =>
  createHash('sha256').update(rosterText(journal)).digest('hex');

/** @throws ClusterError invalidInput */
export function parseRoster(text: string, { spec }: Journal): SharedFields {
  const parsed = v.safeParse(v.object({ version: v.literal(1), ...schema.entries }), parseJson(text));
  const isUsable =
    parsed.success &&
    parsed.output.nodes.length > 0 &&
    parsed.output.spec.provider === spec.provider &&
    parsed.output.spec.platform === spec.platform;
  if (isUsable) return sharedFieldsOf(parsed.output);
  throw invalidInput(
    "The cluster's list of nodes is damaged, or a newer version of this extension has written it. Update the extension.",
  );
}

/** Changes when a node is added, removed or replaced, and when such a change begins or ends. */
export const describeNodes = ({ nodes, nodeChange }: SharedFields): string =>
  JSON.stringify([nodes.map(({ name, instanceId }) => [name, instanceId]), nodeChange?.verb, nodeChange?.node]);
