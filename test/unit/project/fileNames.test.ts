import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import ts from 'typescript';

/** VS Code's guide gives it its name. */
const ENTRY = path.join('src', 'extension.ts');

interface Exported {
  readonly name: string;
  readonly isType: boolean;
}

/** What a file itself declares and exports. */
function readExports(file: string): Exported[] {
  const source = ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest);
  return source.statements.flatMap((statement): Exported[] => {
    const modifiers = ts.canHaveModifiers(statement) ? (ts.getModifiers(statement) ?? []) : [];
    if (!modifiers.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword)) return [];
    if (ts.isVariableStatement(statement)) {
      const names = statement.declarationList.declarations.map(({ name }) => name);
      return names.filter(ts.isIdentifier).map(({ text }) => ({ name: text, isType: false }));
    }
    const isType = ts.isInterfaceDeclaration(statement) || ts.isTypeAliasDeclaration(statement);
    const isValue = ts.isFunctionDeclaration(statement) || ts.isClassDeclaration(statement);
    return (isType || isValue) && statement.name !== undefined ? [{ name: statement.name.text, isType }] : [];
  });
}

/** `readApps` → `read`, `app`. */
const wordsOf = (name: string): string[] => name.split(/(?=[A-Z])/).map((word) => word.toLowerCase().replace(/s$/, ''));

describe('File names', () => {
  it('The name of a source file with one exported function has a word of what it exports', () => {
    const misnamed = readdirSync('src', { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts') && !name.endsWith('.d.ts'))
      .map((name) => path.join('src', name))
      .filter((file) => {
        const exported = readExports(file);
        if (exported.filter(({ isType }) => !isType).length !== 1 || file === ENTRY) return false;
        const words = wordsOf(path.basename(file, '.ts'));
        return !exported.some(({ name }) => words.some((word) => name.toLowerCase().includes(word)));
      });

    assert.deepEqual(misnamed, []);
  });
});
