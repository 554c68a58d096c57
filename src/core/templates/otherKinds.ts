/** Projects that have no template. They are recognized so that their source code is not published as a static site. */
import { isPlain, misfit, type Misfit, type Project } from './project';

const APPS: Readonly<Record<string, RegExp>> = {
  'a Ruby app': /^config\.ru$/,
  'a Java or Kotlin project': /^(?:pom\.xml|build\.gradle|build\.gradle\.kts)$/,
  'a Rust project': /^Cargo\.toml$/,
  'a .NET project': /\.(?:[cf]sproj|slnx?)$/,
  'an Elixir project': /^mix\.exs$/,
  'a Deno project': /^deno\.jsonc?$/,
  'a Dart or Flutter project': /^pubspec\.yaml$/,
};

const GENERATORS = [
  { name: 'Jekyll', sign: /^_(?:layouts|posts|includes)$/, output: '_site' },
  { name: 'Hugo', sign: /^(?:hugo\.(?:toml|ya?ml|json)|archetypes)$/, output: 'public' },
  { name: 'MkDocs', sign: /^mkdocs\.ya?ml$/, output: 'site' },
];

/** `paths`: the names at the top and one folder below. */
export function findOtherApp({ names }: Project, paths: readonly string[]): Misfit | undefined {
  const php = paths.find((name) => /^composer\.json$|\.(?:php|phtml)$/i.test(name));
  if (php !== undefined) return misfit(`a PHP app${isPlain(php) ? ` (see ${php})` : ''}`);
  const [kind] = Object.entries(APPS).find(([, sign]) => [...names].some((name) => sign.test(name))) ?? [];
  return kind === undefined ? undefined : misfit(kind);
}

/** `output` is the folder with the finished pages. */
export async function findGenerator(project: Project): Promise<(Misfit & { readonly output: string }) | undefined> {
  // Front matter means that Jekyll takes the page's layout from a theme.
  const names = (await project.read('index.html')).startsWith('---') ? ['_layouts'] : project.names;
  const found = GENERATORS.find(({ sign }) => [...names].some((name) => sign.test(name)));
  if (found === undefined) return undefined;
  const { name, output } = found;
  return { ...misfit(`the source of a ${name} site`, `Build it into ${output}, then deploy again.`), output };
}
