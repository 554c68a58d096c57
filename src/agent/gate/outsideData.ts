/** An app that loses the address of its database leaves its data behind, and the old address can't be read back. */
import { referenceToDatabase } from '../../core/deploy/file/references';
import { replacesAddress } from '../../core/deploy/file/risks';
import { variableOf } from '../../core/model/data/databaseNames';
import { joinNames } from '../../core/model/format';
import { urlsOf } from '../cluster/databaseLinks';
import type { Rule } from '../apps/agent';

/** A rollback is never refused for its variables. Add Database and Add Redis have a consent of their own, `replace`. */
export const leavesData: Rule = (_, { what, old, data }) => {
  if (data === undefined || (what !== 'config' && what !== 'deploy')) return [];
  // Without an image, nothing has used the address yet.
  if (data.before.build === undefined) return [];
  const provided = Object.fromEntries(
    [...urlsOf(old).keys()].map((name) => [variableOf(name), referenceToDatabase(name)]),
  );
  const after = new Map(Object.entries({ ...provided, ...data.after.config }));
  const facts = Object.entries({ ...provided, ...data.before.config }).flatMap(([name, value]) =>
    replacesAddress(name, value, after.get(name)) ? { name, detail: JSON.stringify([value, after.get(name)]) } : [],
  );
  if (facts.length === 0) return [];
  const names = joinNames(
    facts.map(({ name }) => name),
    Infinity,
  );
  return [{ text: `This change replaces or removes ${names}, with which ${old.name} reaches its data.`, facts }];
};
