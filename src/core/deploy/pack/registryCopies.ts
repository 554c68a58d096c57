/** A package manager that finds no fitting member in a workspace installs the registry's package of that name, which may be a stranger's. */
import type { Instruction } from '../dockerfile/parse';
import { placesIn } from '../dockerfile/inImage';
import { readStages } from '../dockerfile/stages';
import { packagesOf } from '../project/facts/manifest';
import { installsPackages } from '../project/facts/memberContext';
import { readNode } from '../project/facts/node';
import type { Project } from '../project/facts/project';
import { listMembers, withDependencies, type Member } from '../project/facts/workspace';
import { satisfies } from '../project/facts/versions';

interface Build {
  /** Where the Dockerfile is, such as `apps/web/`. */
  readonly place: string;
  readonly instructions: readonly Instruction[];
  /** The files that are sent. */
  readonly files: readonly string[];
}

/** A tag such as `latest` always means the registry, and only a range that names a prerelease allows one. */
function fits(range: string, { manifest }: Member): boolean {
  if (['', '*', 'x'].includes(range)) return true;
  const [, release, suffix] = /^(\d+\.\d+\.\d+)(-?)/.exec(String(manifest['version'])) ?? [];
  if (release === undefined || !/^[\s<>=~^v]*\d/.test(range)) return false;
  return suffix === '' ? satisfies(range.replaceAll(/(?<=\d)-[\w.-]+/g, ''), release) : range.includes(`${release}-`);
}

/** For each step that installs packages, whether it has the package.json of a member. */
function listInstalls({ instructions, files }: Build): ((member: Member) => boolean)[] {
  const sent = new Set(files);
  return instructions.flatMap((step, index) => {
    // `npm ci` installs only what the lock file has.
    if (!installsPackages({ ...step, rest: step.rest.replaceAll(/\bnpm\W{1,4}ci\b/g, '') })) return [];
    const stages = readStages(instructions.slice(0, index));
    const stage = stages.at(-1);
    return ({ folder }: Member) => {
      const file = `${folder}/package.json`;
      return stage !== undefined && sent.has(file) && placesIn(stages, stage, file).length > 0;
    };
  });
}

/**
 * For a build from the root of a workspace. If the lock file has the published package, the developer runs that one too.
 * Resolves with a refusal, or with undefined.
 */
export async function findRegistryCopy(root: Project, build: Build): Promise<string | undefined> {
  const installs = listInstalls(build);
  const members = installs.length === 0 ? [] : await listMembers(root);
  if (members.length === 0) return undefined;
  // npm records the published package below the member that lists it.
  const locked = new Set(
    [...((await readNode(root))?.locked.keys() ?? [])].map((key) => key.split('node_modules/').at(-1)),
  );
  const own = members.find(({ folder }) => `${folder}/` === build.place);
  const installed = own === undefined ? members : withDependencies({ others: members }, [own]);
  for (const member of installed)
    for (const [name, range] of Object.entries(packagesOf(member.manifest))) {
      const sibling = members.find(({ manifest }) => manifest.name === name);
      // A protocol, a path or a repository says where the package comes from.
      if (sibling === undefined || /[:/]/.test(range) || locked.has(name)) continue;
      const seeing = installs.filter((has) => has(member));
      const refusal = (cause: string, cure: string): string =>
        `${member.folder} lists ${name}, but ${cause}, so the build could install a stranger's package of the same name. ${cure}`;
      if (seeing.length > 0 && !fits(range, sibling))
        return refusal(
          `"${range}" does not fit the version in ${sibling.folder}`,
          'Correct that range. If you mean the published package, commit a lock file that has it.',
        );
      if (!seeing.every((has) => has(sibling)))
        return refusal(
          `the step that installs it lacks ${sibling.folder}/package.json`,
          `Add "COPY ${sibling.folder}/package.json ${sibling.folder}/" before that step, and check that .dockerignore does not exclude it.`,
        );
    }
  return undefined;
}
