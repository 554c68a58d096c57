/**
 * Records are stored in Swarm configs. A config's name is unique and its labels change only from a known version, which makes
 * every write here atomic. Swarm's secrets can't be used, because the API never returns their contents.
 */
import { randomBytes } from 'node:crypto';
import * as v from 'valibot';
import { ignoreMissing, isConflict, Labels, readDocker, callDocker, Version } from '../docker/api';
import { AgentError } from '../errors';
import { reportIfUnexpected } from '../system/unexpected';

/** The label of small records, which every node reads every few seconds. Its value is the record. */
export const RECORD = 'deis.record';

export const newId = (): string => randomBytes(12).toString('hex');

export interface StoredRecord {
  readonly kind: string;
  readonly [field: string]: unknown;
}

export const Config = v.object({
  ID: v.string(),
  Version,
  Spec: v.object({ Name: v.string(), Labels, Data: v.string() }),
});

export function recordOf(config: v.InferOutput<typeof Config>): unknown {
  try {
    return JSON.parse(config.Spec.Labels[RECORD] ?? '');
  } catch (error) {
    reportIfUnexpected(error);
    return undefined;
  }
}

export function parseRecord<T>(schema: v.GenericSchema<unknown, T>, config: v.InferOutput<typeof Config>): T {
  const parsed = v.safeParse(schema, recordOf(config));
  if (parsed.success) return parsed.output;
  throw new AgentError(
    'failed',
    `The record ${config.Spec.Name} is damaged, or a newer agent wrote it. Update the extension, then run Update Nodes.`,
  );
}

export const readConfig = (name: string) => readDocker(Config, `/configs/${name}`);

/** False if the name is in use. */
export async function create(Name: string, labels: Record<string, string>, data: unknown = {}): Promise<boolean> {
  const Data = Buffer.from(JSON.stringify(data)).toString('base64');
  try {
    await callDocker('/configs/create', { json: { Name, Labels: labels, Data } });
    return true;
  } catch (error) {
    if (isConflict(error)) return false;
    throw error;
  }
}

export const createRecord = (name: string, record: StoredRecord): Promise<boolean> =>
  create(name, { [RECORD]: JSON.stringify(record) });

/** Calls `edit` again if another node has written in between. */
export async function update<T>(name: string, schema: v.GenericSchema<unknown, T>, edit: (record: T) => T): Promise<T> {
  for (let tries = 1; ; tries++) {
    const config = await readConfig(name);
    const old = parseRecord(schema, config);
    const record = edit(old);
    if (record === old) return old;
    try {
      const json = { ...config.Spec, Labels: { ...config.Spec.Labels, [RECORD]: JSON.stringify(record) } };
      await callDocker(`/configs/${config.ID}/update`, { query: { version: config.Version.Index }, json });
      return record;
    } catch (error) {
      if (!isConflict(error) || tries === 10) throw error;
    }
  }
}

/** Like `update`, but first creates a missing record from `initial`. */
export async function upsert<T extends StoredRecord>(
  name: string,
  schema: v.GenericSchema<unknown, T>,
  initial: T,
  edit: (record: T) => T,
): Promise<T> {
  try {
    return await update(name, schema, edit);
  } catch (error) {
    ignoreMissing(error);
    await createRecord(name, initial);
    return await update(name, schema, edit);
  }
}
