/** Finds a web server's configuration by its content, because it may have any name and be in any folder. */
import { LOCK_FILE, type Project } from '../../../core/deploy/project/facts/project';
import { walk } from '../../../core/deploy/source/walk';
import { withoutHashComments } from './proxies';

const NOT_THE_PROJECT =
  /^(?:\.(?:git|next|nuxt|cache|yarn|v?env)|node_modules|site-packages|vendor|venv|__pycache__|dist|target)$/;
/** Code, texts for people, data and media. */
const OTHER_FILE =
  /\.(?:[cm]?[jt]sx?|vue|svelte|astro|py|go|rb|php|java|kt|cs|rs|s?css|html|mdx?|rst|sql|csv|map|svg|png|jpe?g|gif|webp|ico|woff2?|ttf|pdf|mp[34]|zip|gz|pem|key)$|^\.env/i;
/** In the words of nginx, Caddy, Apache, HAProxy, Netlify, Traefik and Envoy. */
const PASSES_ON =
  /\b(?:(?:proxy|uwsgi|grpc)_pass|reverse_proxy|ProxyPass(?:Match)?)\b|\bRewriteRule .{1,300}[[,]P[,\]]|^backend \w|^[ \t]{0,80}(?:\/\S{0,200}\s{1,80}|to ?= ?")https?:\/\/\S{1,300}\s{1,80}(?:status ?= ?)?200|\bloadBalancer[:.\]]|\broute_config:/m;
const LIMITS = { folders: 2_000, files: 2_000 } as const;

/** `unsearched`: none was found, but the project is too large to be sure. */
export type ProxySearch = 'found' | 'none' | 'unsearched';

/** Looks for a file that passes requests on to another server. It skips the folders of `ignored`, such as a cache with many files. */
export async function searchForProxy(project: Project, ignored: ReadonlySet<string>): Promise<ProxySearch> {
  const { names, tooMany } = await walk(project, {
    limits: LIMITS,
    enters: (name, parent) =>
      !ignored.has(parent + name) && !NOT_THE_PROJECT.test(name) && !/.\.(?!d$)\w{2,8}$/.test(name),
  });
  const possible = names.filter(
    (file) => !OTHER_FILE.test(file.slice(file.lastIndexOf('/') + 1)) && !LOCK_FILE.test(file),
  );
  for (const file of possible.slice(0, LIMITS.files))
    if (PASSES_ON.test(withoutHashComments(await project.read(file)))) return 'found';
  return tooMany.length > 0 || possible.length > LIMITS.files ? 'unsearched' : 'none';
}
