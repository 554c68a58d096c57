/**
 * Fields that have another name in files than in the code. Released versions read the same files and ignore unknown fields, so they
 * would lose track of a billed machine if its id were stored under another name.
 */
const STORED_NAMES = new Map([
  ['instanceId', 'dropletId'],
  ['machinesRequestedAt', 'dropletsRequestedAt'],
]);
const INNER_NAMES = new Map([...STORED_NAMES].map(([inner, stored]) => [stored, inner]));

export const storedName = (field: string): string => STORED_NAMES.get(field) ?? field;

/** Renames the fields at every depth, so it is not suitable for data in which users choose the keys. */
export const toStoredNames = (json: unknown): unknown => renameFields(json, STORED_NAMES);

export const fromStoredNames = (json: unknown): unknown => renameFields(json, INNER_NAMES);

function renameFields(json: unknown, names: ReadonlyMap<string, string>): unknown {
  if (Array.isArray(json)) return json.map((item) => renameFields(item, names));
  if (typeof json !== 'object' || json === null) return json;
  return Object.fromEntries(
    Object.entries(json).map(([field, value]) => [names.get(field) ?? field, renameFields(value, names)]),
  );
}
