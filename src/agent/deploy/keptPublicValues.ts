/** Git mostly ignores .env files, so a release keeps their public values for a push and for another clone. */
import { hashOf } from '../../core/deploy/merge/fields';
import { hostIn, isLocal } from '../../core/deploy/plan/rules/valueSigns';
import { joinPublicFiles, type PublicFiles } from '../../core/deploy/source/publicValues';
import { joinNames } from '../../core/model/format';
import { LIMITS } from '../../protocol/rules';

type Values = Readonly<Record<string, string>>;
type KeptFiles = Record<string, Values>;

const isLocalhost = (name: string, value: string): boolean => isLocal(hostIn(name, value));

/**
 * A file that the deploy lacks counts as it was at the last build. A value for the developer's computer does not replace one for
 * visitors. The notes are for the build's output.
 */
export function completePublicFiles(sent: PublicFiles, kept: KeptFiles = {}): { files: KeptFiles; notes: string[] } {
  const before = joinPublicFiles(kept);
  const completed = Object.fromEntries(
    Object.entries(sent).map(([file, values]) => [file, values ?? kept[file] ?? {}]),
  );
  const fits = JSON.stringify(completed).length <= 2 * LIMITS.configBytes;
  const all = fits ? completed : sent;
  const staying = Object.entries(joinPublicFiles(all)).flatMap(([name, value]) =>
    isLocalhost(name, value) && !isLocalhost(name, before[name] ?? value) ? name : [],
  );
  const files: KeptFiles = {};
  const notes = staying.map((name) => `${name} points to localhost in this folder, so its last value counts.`);
  for (const [file, values] of Object.entries(all)) {
    const entries = Object.entries(values ?? {}).filter(([name]) => !staying.includes(name));
    entries.push(...Object.entries(kept[file] ?? {}).filter(([name]) => staying.includes(name)));
    if (entries.length === 0) continue;
    files[file] = Object.fromEntries(entries);
    if (sent[file] === null)
      notes.push(
        `This deploy has no ${file}, so its last public values count. To drop them, deploy with an empty ${file}.`,
      );
  }
  return { files, notes };
}

/** `values` are the public ones that a build gets, and `before` the hashes of the last build, if it has kept any. */
export function comparePublicValues(
  values: Values,
  before: Values | undefined,
): { hashes: Values; warnings: string[] } {
  const hashes = Object.fromEntries(Object.entries(values).map(([name, value]) => [name, hashOf(value)]));
  const old = before ?? hashes;
  const differing = Object.keys({ ...old, ...hashes }).flatMap((name) => {
    if (old[name] === undefined) return `${name} is new`;
    if (hashes[name] === undefined) return `${name} is no longer set`;
    return old[name] === hashes[name] ? [] : `${name} has changed`;
  });
  // The apps of a cluster on the user's computer have names under localhost.
  const local = Object.entries(values).flatMap(([name, value]) =>
    isLocalhost(name, value) && !value.includes('.localhost') ? name : [],
  );
  const warnings = [];
  if (differing.length > 0)
    warnings.push(`The public values differ from the last build's: ${joinNames(differing, 50)}.`);
  if (local.length > 0)
    warnings.push(
      `The pages get localhost in ${joinNames(local)}, which is each visitor's own computer. Set another address with Set App Configuration, then deploy again.`,
    );
  return { hashes, warnings };
}
