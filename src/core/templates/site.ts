import { portLines, shellCommand, textOf, type Template } from './project';

/** Where a site has its index.html, the likeliest first. */
const ROOTS = ['.', 'public', 'dist', 'build', '_site', 'site', 'www', 'docs'];

/** Browsers refuse a module or WebAssembly with another type, and BusyBox does not know these. */
const TYPES = [
  '.mjs:text/javascript',
  '.json:application/json',
  '.wasm:application/wasm',
  '.webp:image/webp',
  '.pdf:application/pdf',
];

/** The stage that serves what `copy` puts in /www. `fallback` answers for a missing file. */
export const serverLines = (copy: string, fallback?: string): string[] => [
  'FROM busybox:stable',
  copy,
  '# Every file is public, so these go whatever .dockerignore says.',
  "RUN find /www \\( -name '.*' ! -name .well-known -o -name '*.env' -o -name node_modules \\",
  "    -o -iname Dockerfile -o -name 'Dockerfile.*' \\) -prune -exec rm -rf {} + \\",
  '  && chmod -R a+rX /www',
  `RUN printf '%s\\n' ${[...TYPES, ...(fallback === undefined ? [] : [`E404:/www/${fallback}`])].join(' ')} > /etc/httpd.conf`,
  'USER 65534',
  ...portLines(8080),
  shellCommand('exec httpd -f -p $PORT -h /www -c /etc/httpd.conf'),
];

export const site: Template = async (project) => {
  for (const root of ROOTS) {
    const names = await project.list(root);
    if (!names.includes('index.html')) continue;
    return {
      kind: 'static files',
      dockerfile: textOf(...serverLines(`COPY ${root} /www`, names.includes('404.html') ? '404.html' : undefined)),
      ignored: [],
      notes: [
        `Every file in ${root === '.' ? 'the folder' : `\`${root}\``} becomes public, except hidden files and the Dockerfile.`,
      ],
    };
  }
  return undefined;
};
