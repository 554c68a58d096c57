/** The addresses that a browser loads or goes to because of a page. The time is linear in the page's length. */

export interface PageLinks {
  /** Scripts and styles. */
  readonly files: readonly URL[];
  /** Where forms are sent, and where a `meta` tag redirects to. */
  readonly targets: readonly URL[];
  /** The Content Security Policies in `meta` tags. */
  readonly policies?: readonly string[];
}

/** A browser loads nothing that stands inside these. */
const INERT = new Set(['script', 'style', 'template', 'noscript', 'textarea', 'title']);
const MAX_TAG = 2_000;
const MAX_LINKS = 100;

interface Tag {
  readonly name: string;
  readonly attributes: string;
}

function* tagsOf(html: string): Generator<Tag> {
  let at = 0;
  const advance = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const found = pattern.exec(html);
    at = found === null ? html.length : pattern.lastIndex;
    return found;
  };
  const start = /<!--|<([a-z][a-z\d-]{0,40})(?=[\s/>])/gi;
  const rest = /(?:"[^"]*"|'[^']*'|[^"'>])*/y;
  for (let found = advance(start); found !== null; found = advance(start)) {
    const name = found[1]?.toLowerCase();
    if (name === undefined) {
      advance(/-->/g);
      continue;
    }
    const attributes = advance(rest)?.[0] ?? '';
    // The page was cut off inside this tag.
    if (html[at] !== '>') return;
    if (attributes.length <= MAX_TAG) yield { name, attributes };
    if (INERT.has(name)) advance(new RegExp(`</${name}`, 'gi'));
  }
}

const NAMED: Readonly<Record<string, string>> = { '&amp;': '&', '&quot;': '"' };

const decode = (text: string): string =>
  text.replaceAll(
    /&(?:amp|quot|#(\d{1,3}|x[\da-f]{1,4}));/gi,
    (entity, code?: string) => NAMED[entity.toLowerCase()] ?? String.fromCodePoint(Number(`0${code ?? ''}`)),
  );

function readAttributes(text: string): Map<string, string> {
  const found = text.matchAll(/([^\s=/]+)(?:=(?:"([^"]*)"|'([^']*)'|(\S*)))?/g);
  return new Map([...found].map(([, name = '', ...value]) => [name.toLowerCase(), decode(value.join('').trim())]));
}

function findFile(name: string, attributes: ReadonlyMap<string, string>): string | undefined {
  if (name === 'link')
    return attributes.get('rel')?.toLowerCase() === 'stylesheet' ? attributes.get('href') : undefined;
  const isRun = /^$|^module$|javascript$/i.test(attributes.get('type') ?? '') && !attributes.has('nomodule');
  return name === 'script' && isRun ? attributes.get('src') : undefined;
}

function findTarget(name: string, attributes: ReadonlyMap<string, string>): string | undefined {
  if (name === 'form') return attributes.get('action');
  const isRefresh = name === 'meta' && attributes.get('http-equiv')?.toLowerCase() === 'refresh';
  return isRefresh ? /url='?([^']*)/i.exec(attributes.get('content') ?? '')?.[1] : undefined;
}

export const resolveLink = (link: string | undefined, base: URL): URL | undefined =>
  link !== undefined && link !== '' && URL.canParse(link, base.href) ? new URL(link, base) : undefined;

export function readLinks(html: string, address: URL): PageLinks {
  const links = { files: [] as URL[], targets: [] as URL[] };
  const policies: string[] = [];
  let base = address;
  for (const { name, attributes: text } of tagsOf(html)) {
    if (!['base', 'script', 'link', 'form', 'meta'].includes(name)) continue;
    const attributes = readAttributes(text);
    if (name === 'base') base = resolveLink(attributes.get('href'), address) ?? base;
    if (name === 'meta' && attributes.get('http-equiv')?.toLowerCase() === 'content-security-policy')
      policies.push(attributes.get('content') ?? '');
    const file = resolveLink(findFile(name, attributes), base);
    const target = resolveLink(findTarget(name, attributes), base);
    if (file !== undefined) links.files.push(file);
    if (target !== undefined) links.targets.push(target);
    if (links.files.length + links.targets.length >= MAX_LINKS) break;
  }
  return policies.length === 0 ? links : { ...links, policies };
}
