/** The static site of a Dockerfile that the extension has written. Every file of it is public. */
import path from 'node:path';
import { asPlace } from '../../model/deploys/origin';
import { wordsOf, type Instruction } from '../dockerfile/parse';

interface GeneratedSite {
  /** The folder that is served: empty, or with a slash at its end. Absent: a step of the Dockerfile builds it. */
  readonly root?: string;
}

const hasText = (instructions: readonly Instruction[], wanted: string): boolean =>
  instructions.some(({ text, hereDocuments }) =>
    [text, ...hereDocuments.flatMap(({ lines }) => lines)].some((line) => line.includes(wanted)),
  );

/** It is recognized by the place of its configuration, which stays when the user edits the Dockerfile. */
export function findGeneratedSite(instructions: readonly Instruction[]): GeneratedSite | undefined {
  const copy = instructions.find(({ name, rest }) => name === 'COPY' && /\s\/www\/?$/.test(rest));
  if (copy === undefined || !hasText(instructions, '/etc/nginx/site.conf')) return undefined;
  return copy.flags.some((flag) => flag.startsWith('--from=')) ? {} : { root: asPlace(wordsOf(copy.rest)[0] ?? '') };
}

/** By the name of a file, how it tells another server to keep visitors out. */
const LOCKS: Readonly<Record<string, RegExp>> = {
  '.htaccess': /^[ \t]*(?:Require[ \t]+(?:valid-user|user|group|all[ \t]+denied)|Deny[ \t]+from[ \t]+all)\b/im,
  _headers: /^[ \t]*Basic-Auth:/im,
  'netlify.toml': /^[ \t]*"?Basic-Auth"?[ \t]*=/im,
  'static.json': /"basic_auth"\s*:\s*true/,
};

/** The usual templates deny files such as backups in these sections, whether or not the site has any. */
const withoutDeniedFiles = (text: string): string =>
  text.replaceAll(/<Files[^]{0,2000}?<\/Files/gi, (section) => section.replaceAll(/denied|Deny/gi, ''));

/** The refusal of a site that would show everyone what another server protects. `files` are those that its build gets. */
export async function findLostPassword(
  read: (file: string) => Promise<string>,
  instructions: readonly Instruction[],
  files: readonly string[],
): Promise<string | undefined> {
  const site = findGeneratedSite(instructions);
  if (site === undefined || hasText(instructions, 'auth_basic')) return undefined;
  const isServed = (file: string): boolean =>
    !/(?:^|\/)(?:\.|node_modules\/)|\.php$/i.test(file) &&
    (site.root === undefined ? /(?:^|\/)(?:public|static|src)\/|^[^/]+$/.test(file) : file.startsWith(site.root));
  const places = new Set(files.filter(isServed).map((file) => path.posix.dirname(file)));
  for (const place of places) places.add(path.posix.dirname(place));
  for (const place of places)
    for (const [name, lock] of Object.entries(LOCKS)) {
      const file = asPlace(place) + name;
      if (lock.test(withoutDeniedFiles(await read(file))))
        return `${file} protects pages with a password or a ban. The site's nginx does not read that file, so everyone would see them. List those pages in .dockerignore, or add auth_basic to the configuration of nginx in the Dockerfile. To make them public, remove the rule from ${file}.`;
    }
  return undefined;
}
