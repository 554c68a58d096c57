/** Scanners ask every site for files such as `login.php`. Such a request counts only if the app's image has a file of that name. */
import { runImageScript } from '../apps/containers/imageScript';
import type { AppRecord } from '../cluster/appRecord';
import { readRelease } from '../cluster/releaseRecord';
import { MINUTE } from '../system/timing';
import { reportIfUnexpected } from '../system/unexpected';
import { PAGE_FILE } from './failingPaths';

const MAX_NAMES = 10_000;
/** Libraries have such files in apps of any language. */
const LIST = String.raw`$B find / -xdev \( -name node_modules -o -name site-packages -o -name vendor \) -prune -o -type f \
  \( -name '*.php*' -o -name '*.asp*' -o -name '*.jsp' -o -name '*.cgi' \) -print 2> /dev/null | $B head -n ${MAX_NAMES}`;

export class PageFiles {
  /** By app: the names in its last image that was searched. */
  readonly #known = new Map<string, { readonly tag: string; readonly names: ReadonlySet<string> }>();

  /** It searches an image once, and only when one of the `paths` has such a name. */
  async of({ name, releases: [release] }: AppRecord, paths: readonly string[]): Promise<ReadonlySet<string>> {
    const known = this.#known.get(name);
    if (known !== undefined && known.tag === release?.tag) return known.names;
    const names = new Set<string>();
    if (release?.tag === undefined || !paths.some((path) => PAGE_FILE.test(path))) return names;
    const data = await readRelease(release);
    this.#known.set(name, { tag: release.tag, names });
    await runImageScript(data, [LIST], AbortSignal.timeout(MINUTE), (file) =>
      names.add(file.slice(file.lastIndexOf('/') + 1)),
    ).catch(reportIfUnexpected);
    return names;
  }
}
