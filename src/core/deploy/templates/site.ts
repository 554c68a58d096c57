import { misfit, type Misfit } from '../code/outputs';
import type { Project } from '../code/project';
import { readWebCommand, textOf, type Draft } from './project';
import { serverLines, routesNote } from './staticServer';

/** Where builds put a site. */
export const BUILT_ROOTS = ['dist', 'build', 'out', '_site'];
/** Where a site has its index.html, the likeliest first. */
export const SITE_ROOTS = ['.', 'public', ...BUILT_ROOTS, 'site', 'www', 'docs'];

export async function site(project: Project, roots: readonly string[]): Promise<Draft | Misfit | undefined> {
  for (const root of roots) {
    const pages = (await project.list(root)).filter((name) => name.endsWith('.html'));
    if (!pages.includes('index.html')) continue;
    if ((await readWebCommand(project)) !== undefined)
      return misfit("a static site whose Procfile would replace the web server's command", 'Remove the web line.');
    const hasScript = /<script\b/i.test(await project.read(`${root}/index.html`));
    const found = { isSinglePage: pages.includes('200.html') || (pages.length === 1 && hasScript) };
    return {
      kind: 'static files',
      source: root === '.' ? 'index.html' : `${root}/index.html`,
      dockerfile: textOf(...serverLines(`COPY ${root} /www`, found)),
      ignored: [],
      isStatic: true,
      entry: `${root}/index.html`,
      notes: [
        `Every file in ${root === '.' ? 'the folder' : `\`${root}\``} becomes public, except hidden files, the Dockerfile and what \`.dockerignore\` names.`,
        routesNote(found),
      ],
    };
  }
  return undefined;
}
