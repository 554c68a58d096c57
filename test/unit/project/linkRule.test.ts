import assert from 'node:assert/strict';
import { it } from 'node:test';
import { ESLint, Linter } from 'eslint';

const RULE = 'no-restricted-syntax';

it('Lint refuses each way to show a text whose links are not broken', async () => {
  const config = (await new ESLint().calculateConfigForFile('src/ui/reportError.ts')) as Linter.Config;
  const isRefused = (code: string): boolean =>
    new Linter()
      .verify(code, { rules: { [RULE]: config.rules?.[RULE] ?? 'off' } })
      .some(({ ruleId }) => ruleId === RULE);
  for (const code of [
    'vscode.window.showErrorMessage(text)',
    'const { showWarningMessage } = vscode.window',
    'vscode.window.withProgress(options)',
    'vscode.window.showInputBox(options)',
    'box.validationMessage = text',
    'tooltip.isTrusted = true',
  ])
    assert.ok(isRefused(code), code);
  assert.ok(!isRefused('box.prompt = breakLinks(text)'));
});
