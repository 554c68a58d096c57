/** What the Dockerfile and the ignore file of a workspace's member have in addition. Their paths start at the root. */
import { splitLines } from '../../core/parse/lines';
import type { GitIgnored } from '../../core/ports/programs';
import type { MemberFacts } from '../../core/deploy/project/facts/member';
import type { MemberBuild } from '../recipe/member';
import type { Manager } from '../recipe/nodePackages';
import type { Draft } from './draft';
import { ignoreList } from './ignoreList';
import { lines } from './text';

/** It names no member, so the installation also finds a sibling that is added later. */
export const manifestsStage = (image: string): string => lines`
  # With only the package.json files, a change of the code installs nothing again.
  FROM ${image} AS manifests
  COPY . /app
  RUN find /app ! -type d ! -name package.json -delete && find /app -type d -empty -delete
`;

/** By these paths, a deploy sees that it has to send the root. A build that lacks one fails before it asks the registry. */
export const copyNeededManifests = ({ folder, unlocked }: MemberBuild): string => lines`
  # Paths start at the root of the workspace.
  ${[folder, ...unlocked].map((each) => `COPY ${each}/package.json ${each}/`)}
`;

/** The root's packages are installed too, because members use its tools. */
export function installOptionsOf({ installed, unlocked }: MemberBuild, { name }: Manager): string[] {
  const linking = name === 'pnpm' && unlocked.length > 0 ? ['--config.link-workspace-packages=true'] : [];
  if (installed === undefined) return linking;
  return name === 'npm'
    ? ['--include-workspace-root', ...installed.map((folder) => `-w ./${folder}`)]
    : [...linking, '--filter .', ...installed.map((folder) => `--filter '{${folder}}...'`)];
}

export const memberNote = ({ folder }: MemberBuild): string =>
  `\`${folder}\` is a member of a workspace, so the whole workspace is sent. If the app later depends on another member that has a build script, add a step to the Dockerfile that runs that script.`;

const patternsIn = (text: string): string[] =>
  splitLines(text)
    .map((line) => line.trim())
    .filter((line) => /^[^#]/.test(line));

/** The member's file replaces the root's `.dockerignore` and its own, so it repeats their lines. */
export function ignoreListOfMember(draft: Draft, git: GitIgnored, { own, others, ignored }: MemberFacts): string {
  // The root's file may be for the image of one member, and exclude the others.
  const excludesMember = (line: string): boolean =>
    [own, ...others].some(({ folder }) => `${folder}/`.startsWith(`${line.replace(/^\.?\/|\/\*{0,2}$/g, '')}/`));
  const repeated = [
    ...patternsIn(ignored.atRoot).filter((line) => !excludesMember(line)),
    ...patternsIn(ignored.own).map((line) => line.replace(/^(!?)\/?/, `$1${own.folder}/`)),
  ];
  const before = repeated.length > 0 ? ['# From .dockerignore', ...repeated, ''] : [];
  // The commands of the root's Procfile would replace the member's.
  const ours = [...draft.ignored.map((name) => `**/${name}`), 'Procfile'];
  return [...before, ignoreList({ ...draft, ignored: ours, entry: undefined }, git)].join('\n');
}
