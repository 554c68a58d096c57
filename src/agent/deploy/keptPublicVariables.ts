/** Git mostly ignores .env files, so a release keeps their public variables for a push and for another clone. */
import { hashOf } from '../../core/model/hash';
import { hostIn, isLocal } from '../../core/deploy/env/hosts';
import { joinPublicFiles, type PublicFiles } from '../../core/deploy/source/publicVariables';
import { joinNames } from '../../core/model/format';
import { LIMITS } from '../../protocol/rules';
import { AgentError } from '../errors';

type Variables = Readonly<Record<string, string>>;
type KeptFiles = Record<string, Variables>;

const isLocalhost = (name: string, value: string): boolean => isLocal(hostIn(name, value));

/**
 * A file that the deploy lacks counts as it was at the last build. A value for the developer's computer does not replace one for
 * visitors. The notes are for the build's output.
 */
function completePublicFiles(sent: PublicFiles, kept: KeptFiles = {}): { files: KeptFiles; notes: string[] } {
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
        `This deploy has no ${file}, so its last public variables count. To drop them, deploy with an empty ${file}.`,
      );
  }
  return { files, notes };
}

/** What a release keeps. `publicSenders` says for each file who has sent it. Releases before version 8 lack that. */
interface Kept {
  readonly publicFiles?: KeptFiles | undefined;
  readonly publicSenders?: Record<string, string[]> | undefined;
}

/** All pushes count as one sender, because they have the files that git tracks. */
const PUSH = 'push';
const MAX_SENDERS = 20;

/** A folder without a commit is known only by its computer, which is `by`. */
export const senderOf = (commit: { clone?: string | undefined } | undefined, by = ''): string =>
  commit === undefined ? `folder of ${by}` : (commit.clone ?? PUSH);

/** By file, the names in which one that the deploy lacks wins over the files that it has. */
function findHiddenVariables(sent: PublicFiles, files: KeptFiles): [file: string, names: string[]][] {
  const present = joinPublicFiles(sent);
  const used = joinPublicFiles(files);
  return Object.entries(files).flatMap(([file, values]) => {
    const hidden = Object.keys(values).filter(
      (name) => Object.hasOwn(present, name) && present[name] !== used[name] && values[name] === used[name],
    );
    return sent[file] !== null || hidden.length === 0 ? [] : [[file, hidden]];
  });
}

const warnOfHiddenVariables = (sent: PublicFiles, files: KeptFiles): string[] =>
  findHiddenVariables(sent, files).map(
    ([file, hidden]) =>
      `The build takes ${joinNames(hidden)} from the ${file} of an earlier deploy, and not from the files in this folder. To drop those variables, deploy with an empty ${file}.`,
  );

/**
 * A file such as `.env.local` is one person's, so it must not take the effect from a value that another has changed. `config` comes
 * before all files. @throws AgentError invalidInput
 */
export function refuseHiddenEdits(
  sent: PublicFiles,
  sender: string,
  files: KeptFiles,
  config: Variables,
  { publicFiles = {} }: Kept = {},
): void {
  if (sender === PUSH) return;
  const present = joinPublicFiles(sent);
  const before = joinPublicFiles(
    Object.fromEntries(Object.keys(sent).map((file) => [file, sent[file] ? (publicFiles[file] ?? null) : null])),
  );
  const isEdited = (name: string): boolean =>
    present[name] !== before[name] && !Object.hasOwn(config, name) && !isLocalhost(name, present[name] ?? '');
  for (const [file, hidden] of findHiddenVariables(sent, files)) {
    const names = file.endsWith('.local') ? hidden.filter(isEdited) : [];
    if (names.length > 0)
      throw new AgentError(
        'invalidInput',
        `Nothing was built, because the ${file} of an earlier deploy would override ${joinNames(names)} of this folder. To drop the variables of that file, deploy with an empty ${file}. To choose a value for every deploy, use Set App Configuration.`,
      );
  }
}

/** The public files of a build. A sender that lacks a file which it has sent before has deleted it, so that file no longer counts. */
export function settlePublicFiles(
  sent: PublicFiles,
  sender: string,
  { publicFiles = {}, publicSenders = {} }: Kept = {},
  unreadable: readonly string[] = [],
) {
  const deleted = Object.keys(publicFiles).filter(
    (file) => sent[file] === null && !unreadable.includes(file) && publicSenders[file]?.includes(sender),
  );
  const emptied = { ...sent, ...Object.fromEntries(deleted.map((file) => [file, {}])) };
  const { files, notes } = completePublicFiles(emptied, publicFiles);
  const sendersOf = (file: string): string[] => {
    const earlier = publicSenders[file] ?? [];
    const isFromSender = Object.entries(files[file] ?? {}).every(([name, value]) => sent[file]?.[name] === value);
    // Git may no longer track a file that a clone has sent since, so the next push does not count as its deletion.
    const others = earlier.filter((each) => each !== sender && each !== PUSH);
    return isFromSender ? [sender, ...others].slice(0, MAX_SENDERS) : earlier;
  };
  return {
    publicFiles: files,
    publicSenders: Object.fromEntries(Object.keys(files).map((file) => [file, sendersOf(file)])),
    notes: [...deleted.map((file) => `${file} was deleted, so its public variables no longer count.`), ...notes],
    // A push shows its notes, and usually lacks the files that git ignores.
    warnings: sender === PUSH ? [] : warnOfHiddenVariables(emptied, files),
  };
}

/** `values` are the public ones that a build gets, and `before` the hashes of the last build, if it has kept any. */
export function comparePublicVariables(
  values: Variables,
  before: Variables | undefined,
): { hashes: Variables; warnings: string[] } {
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
    warnings.push(`The public variables differ from the last build's: ${joinNames(differing, 50)}.`);
  if (local.length > 0)
    warnings.push(
      `The front end gets localhost in ${joinNames(local)}, which is each visitor's own computer. Set another address with Set App Configuration, then deploy again.`,
    );
  return { hashes, warnings };
}
