/** Text from users and nodes reaches many patterns. One that can read a text in many ways would freeze the window or an agent. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { it } from 'node:test';
import { runInNewContext } from 'node:vm';
import type * as TypeScript from 'typescript';

const ts = createRequire(path.resolve('package.json'))('typescript') as typeof TypeScript;

const LENGTH = 600;
/** A sound pattern takes milliseconds for all its texts, and an exponential one takes years. */
const LIMIT_MS = 20_000;

/** The literals, and the raw strings from which longer patterns are put together. */
function patternsIn(file: string): RegExp[] {
  const found: RegExp[] = [];
  function visit(node: TypeScript.Node): void {
    if (ts.isRegularExpressionLiteral(node)) {
      const end = node.text.lastIndexOf('/');
      found.push(new RegExp(node.text.slice(1, end), node.text.slice(end + 1)));
    }
    if (ts.isTaggedTemplateExpression(node)) {
      const { template } = node;
      const parts = ts.isTemplateExpression(template)
        ? [template.head, ...template.templateSpans.map(({ literal }) => literal)]
        : [template];
      try {
        found.push(new RegExp(parts.map(({ rawText }) => rawText).join('a')));
      } catch {
        // The string is a script, or only a piece of a pattern.
      }
    }
    ts.forEachChild(node, visit);
  }
  visit(ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest));
  return found;
}

/** Long runs of what the pattern accepts, after its first word and before a character that it is unlikely to accept. */
function textsFor({ source }: RegExp): string[] {
  const words = source.replaceAll(/\\[a-z]|\(\?<?[:=!]|\{[\d,]+\}/gi, ' ').match(/\w+|[-=:"'/.,#@]/g) ?? [];
  const units = new Set(['a', 'A', '1', ' ', '\n', 'a ', 'a/', 'a.', 'a-', words.join(''), ...words.slice(0, 8)]);
  return [...units].flatMap((unit) =>
    ['', words[0] ?? ''].map((start) => `${start}${''.padEnd(LENGTH, unit || 'a')}\0`),
  );
}

function endsWithin(pattern: RegExp, timeout: number): boolean {
  try {
    runInNewContext(
      'texts.forEach((text) => text.search(pattern))',
      { pattern, texts: textsFor(pattern) },
      { timeout },
    );
    return true;
  } catch {
    return false;
  }
}

it('No pattern of the source takes long on a long text', () => {
  assert.ok(!endsWithin(/^(?:\w+\/?)+$/, 200), 'the texts expose a slow pattern');
  const files = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts'));
  const repeating = files
    .flatMap((name) => patternsIn(path.join('src', name)))
    .filter(({ source }) => /[*+{]/.test(source));
  assert.ok(repeating.length > 300);
  assert.deepEqual(
    repeating.filter((pattern) => !endsWithin(pattern, LIMIT_MS)),
    [],
  );
});
