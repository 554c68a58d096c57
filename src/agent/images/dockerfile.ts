/** Docker 26 has version 1.7 of the Dockerfile syntax built in. */
const BUILT_IN = /^#\s*syntax\s*=\s*(docker\.io\/|)docker\/dockerfile(|:latest|:1|:1\.[0-7]|:1\.[0-7]\.\d+)\s*$/i;
const DIRECTIVE = /^#\s*[a-z]+\s*=/i;

/** Takes out a `# syntax=` line for which BuildKit would download what it has built in. Instructions keep their line numbers. */
export function withoutSyntaxDownload(dockerfile: string): string {
  const lines = dockerfile.replace(/^\uFEFF/, '').split('\n');
  const end = lines.findIndex((line) => !DIRECTIVE.test(line));
  const directives = lines.splice(0, end < 0 ? lines.length : end);
  const kept = directives.filter((line) => !BUILT_IN.test(line));
  // A comment ends the directives, so it stands after them.
  return [...kept, ...directives.slice(kept.length).map(() => '#'), ...lines].join('\n');
}

/** The first port of the last EXPOSE. The image alone does not tell it from a port of its base. */
export function lastExposedPort(dockerfile: string): number | undefined {
  const port = [...dockerfile.matchAll(/^[ \t]*EXPOSE[ \t]+(\d+)/gim)].at(-1)?.[1];
  return port === undefined ? undefined : Number(port);
}
