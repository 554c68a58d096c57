/** Reads the text of a deis.jsonc, and refuses its first mistake with the line. */
import { getNodeValue, parseTree, type JSONPath, type Node, type ParseError } from 'jsonc-parser';
import * as v from 'valibot';
import { FILE_LIMITS } from '../../defaults/deploy';
import { APP_FILE } from '../../model/apps/appFile';
import { invalidInput } from '../../model/errors';
import { quoted } from '../../model/nameRules';
import type { FolderReader } from '../../ports/programs';
import { lineAt, mistakeAt, mistakeInLine, type AppFile } from './appFile';
import { findContradiction } from './contradictions';
import { FileSchema } from './schema';
import { explainSyntax } from './syntax';

/** The format has six levels. The parser is recursive, so a deeper file could overflow its stack. */
const MAX_DEPTH = 20;

function readTree(text: string): Node | undefined {
  const errors: ParseError[] = [];
  let tree: Node | undefined;
  try {
    tree = parseTree(text, errors, { allowTrailingComma: true, allowEmptyContent: true });
  } catch {
    throw mistakeInLine(1, 'Its braces or brackets are nested too deeply.');
  }
  const [first] = errors;
  if (first === undefined) return tree;
  throw mistakeInLine(lineAt(text, first.offset), explainSyntax(text, first));
}

const keysOf = (node: Node | undefined): string[] =>
  (node?.children ?? []).map((each) => String(each.children?.[0]?.value));

/** The schema would take any other list for an object. */
const LISTS = ['sql', 'skip', 'command', 'further', 'buildEnv'];

/** JavaScript and the schema would silently accept what this refuses. */
function checkKeys(text: string, node: Node, depth = 0): void {
  const refuse = (at: Node, problem: string): never => {
    throw mistakeInLine(lineAt(text, at.offset), problem);
  };
  if (depth > MAX_DEPTH) refuse(node, 'Its braces or brackets are nested too deeply.');
  const seen = new Set<unknown>();
  for (const child of node.children ?? []) {
    const [key, value = child] = child.type === 'property' ? (child.children ?? []) : [];
    const name: unknown = key?.value;
    if (typeof name === 'string') {
      if (seen.has(name)) refuse(child, `The key ${quoted(name)} is there twice. Remove one.`);
      if (['__proto__', 'constructor', 'prototype'].includes(name))
        refuse(child, `"${name}" is reserved. Choose another name.`);
      if (value.type === 'array' && !LISTS.includes(name))
        refuse(
          child,
          `${quoted(name)} can't be a list in square brackets. Write an object in braces, or a single value.`,
        );
      seen.add(name);
    }
    checkKeys(text, value, depth + 1);
  }
}

interface Mistake {
  readonly keys: JSONPath;
  readonly message: string;
}

/** Of the forms that a key can have, the one whose type fits says best what is wrong. */
function explain({ path, message, issues }: v.BaseIssue<unknown>): Mistake {
  const keys = (path ?? []).map(({ key }) => key as JSONPath[number]);
  const closer = issues?.find((each) => each.path !== undefined || each.kind === 'validation');
  if (closer === undefined) return { keys, message };
  const inner = explain(closer);
  return { keys: [...keys, ...inner.keys], message: inner.message };
}

/** @throws DeployFailure invalidInput, with its `fileLine` */
export function parseAppFile(text: string): AppFile {
  if (Buffer.byteLength(text) > FILE_LIMITS.bytes)
    throw invalidInput(
      `${APP_FILE} is larger than ${FILE_LIMITS.bytes} bytes. Set long values with Set App Configuration.`,
    );
  const damaged = text.indexOf('\uFFFD');
  if (damaged >= 0)
    throw mistakeInLine(lineAt(text, damaged), 'A character is damaged. Save the file as UTF-8, and type it again.');
  const tree = readTree(text);
  const document = { text, tree };
  if (tree !== undefined) checkKeys(text, tree);

  const result = v.safeParse(FileSchema, tree === undefined ? {} : getNodeValue(tree), { abortPipeEarly: true });
  if (!result.success) {
    // A misspelt key also makes the right one count as missing, and a newer version explains all other mistakes.
    const isFirst = ({ path, expected }: v.BaseIssue<unknown>) => path?.[0]?.key === 'version' || expected === 'never';
    const { keys, message } = explain(result.issues.find(isFirst) ?? result.issues[0]);
    throw mistakeAt(document, keys, message);
  }
  // An object would put keys that are numbers first.
  const order = keysOf(tree?.children?.find(({ children }) => children?.[0]?.value === 'apps')?.children?.[1]);
  const apps = Object.entries(result.output.apps).map(([key, app]) => ({ ...app, key }));
  apps.sort((a, b) => order.indexOf(a.key) - order.indexOf(b.key));
  const contradiction = findContradiction(apps);
  if (contradiction !== undefined) throw mistakeAt(document, ['apps', ...contradiction.keys], contradiction.message);
  return { ...document, apps };
}

/** Undefined if the folder has none. @throws ClusterError invalidInput */
export async function readAppFile(folders: FolderReader, folder: string): Promise<AppFile | undefined> {
  const text = await folders.readText(folder, APP_FILE);
  return text === undefined ? undefined : parseAppFile(text);
}
