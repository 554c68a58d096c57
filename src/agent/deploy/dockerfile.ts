import { flagValue, mountOf, parseDockerfile, type Instruction } from '../../core/deploy/dockerfile/parse';

/** Docker 26 has version 1.7 of the Dockerfile syntax built in. */
const BUILT_IN = /^#\s*syntax\s*=\s*(?:docker\.io\/)?docker\/dockerfile(?::latest|:1|:1\.[0-7]|:1\.[0-7]\.\d+)?\s*$/i;
const DIRECTIVE = /^#\s*[a-z]+\s*=/i;

/** All flags and all options of `--mount` that the built-in syntax has, so that any later one counts as newer. */
const FLAGS: Readonly<Record<string, RegExp>> = {
  FROM: /^--platform=/,
  COPY: /^--(?:from|chown|chmod|link)(?:=|$)/,
  ADD: /^--(?:chown|chmod|link|checksum|keep-git-dir)(?:=|$)/,
  RUN: /^--(?:mount|network)=/,
  HEALTHCHECK: /^--(?:interval|timeout|start-period|start-interval|retries)=/,
};
const MOUNT_OPTION =
  /^(?:type|from|source|src|target|dst|destination|readonly|ro|readwrite|rw|required|size|id|sharing|mode|uid|gid)$/;

function isNewer(instruction: Instruction): boolean {
  const { name, flags, rest, hereDocuments } = instruction;
  if (name === 'ONBUILD')
    return /\bfrom=/.test(rest) || (!/^onbuild/i.test(rest) && parseDockerfile(rest).some(isNewer));
  const isFromGit = name === 'ADD' && /^git@|\.git[#?\s]/.test(rest);
  return (
    flags.some((flag) => FLAGS[name]?.test(flag) === false) ||
    flags.some((flag) => [...(mountOf(flag)?.keys() ?? [])].some((option) => !MOUNT_OPTION.test(option))) ||
    /[^0-7]/.test(flagValue(instruction, 'chmod') ?? '') ||
    (isFromGit && (rest.includes('.git?') || flagValue(instruction, 'checksum') !== undefined)) ||
    (hereDocuments.length > 0 && /<<-?\s/.test(rest)) ||
    /\bTARGETSTAGE\b/.test(rest)
  );
}

/** For a build that has failed: what to do if the Dockerfile needs a `# syntax=` line that it lacks. */
export function adviseOnSyntax(dockerfile: string): string | undefined {
  const line = /^#\s*syntax\s*=/im.test(dockerfile) ? undefined : parseDockerfile(dockerfile).find(isNewer)?.line;
  return line === undefined
    ? undefined
    : `Line ${line} is not Dockerfile syntax 1.7. For a newer syntax, begin the file with "# syntax=docker/dockerfile:1".`;
}

/** Takes out a `# syntax=` line for which BuildKit would download what it has built in. Instructions keep their line numbers. */
export function withoutSyntaxDownload(dockerfile: string): string {
  const lines = dockerfile.split('\n');
  if (parseDockerfile(dockerfile).some(isNewer)) return lines.join('\n');
  const end = lines.findIndex((line) => !DIRECTIVE.test(line));
  const directives = lines.splice(0, end < 0 ? lines.length : end);
  const kept = directives.filter((line) => !BUILT_IN.test(line));
  // A comment ends the directives, so it stands after them.
  return [...kept, ...directives.slice(kept.length).map(() => '#'), ...lines].join('\n');
}

/** The first port of the last EXPOSE. The built image does not distinguish it from a port of the base image. */
export function lastExposedPort(dockerfile: string): number | undefined {
  const port = [...dockerfile.matchAll(/^[ \t]*EXPOSE[ \t]+(\d+)/gim)].at(-1)?.[1];
  return port === undefined ? undefined : Number(port);
}
