import js from '@eslint/js';
import prettier from 'eslint-config-prettier';
import security from 'eslint-plugin-security';
import tseslint from 'typescript-eslint';
import { noReadingMessages } from './scripts/lint/noReadingMessages.mjs';

/** Who may import whom: ui -> core <- platforms, providers, adapters; the practice cloud stands apart (docs/development/architecture.md). */
const forbid = (paths, patterns) => ({ 'no-restricted-imports': ['error', { paths, patterns }] });

/** Of the practice cloud the extension may import `practice/src/protocol.ts` only. */
const PRACTICE_INSIDE = ['**/practice/src/**', '!**/practice/src/protocol'];
/** What runs in the window and imports `vscode`, or in its webviews. */
const WINDOW = ['**/ui/**', '**/pages/**', '**/extension'];
const PLATFORMS = ['**/platforms/**'];
const PROVIDERS = ['**/providers/**'];
const AGENT = ['**/agent/**'];
/** What implements the ports of core. Only `engine.ts` names them all. */
const BEHIND_PORTS = [...PLATFORMS, ...PROVIDERS, '**/adapters/**', ...AGENT];
const NOT_IN_ENGINE = [...WINDOW, '../services', '../../services', '../../../services', ...PRACTICE_INSIDE];
const CLIENTS = ['ssh2', 'digitalocean-js', 'axios'];

/** VS Code renders command links in these texts, so each of them has to pass `breakLinks`. */
const TEXTS_WITH_LINKS = [
  {
    selector: 'Identifier[name=/^show(Information|Warning|Error)Message$/]',
    message: 'Use showInfo, showWarning or showError of ui/dialogs.ts.',
  },
  {
    selector: 'MemberExpression[property.name=/^(showInputBox|withProgress)$/]',
    message: 'Use showInputBox of ui/dialogs.ts, or withProgress of ui/progress.ts.',
  },
  {
    selector:
      'AssignmentExpression[left.property.name=/^(prompt|validationMessage|message)$/]' +
      ':not([right.callee.name="breakLinks"], [right.name="undefined"], [right.type="Literal"])',
    message: 'Pass the text through breakLinks.',
  },
  {
    selector: 'AssignmentExpression[left.property.name="isTrusted"], Property[key.name="enableCommandUris"]',
    message: 'Tooltips and pages show text from nodes and apps, so they must not allow command links.',
  },
];

/** A list of several values, also behind `as` or a condition. One with a spread is a real list, of which the first is taken. */
const LIST = 'ArrayExpression[elements.length>1]:not(:has(> SpreadElement))';
const WRAPPER = ':matches(TSAsExpression, ConditionalExpression)';
const WAYS_TO_A_LIST = [LIST, `${WRAPPER} > ${LIST}`, `${WRAPPER} > ${WRAPPER} > ${LIST}`];

const PACKED_CODE = [
  {
    selector: WAYS_TO_A_LIST.map((way) => `VariableDeclarator[id.type="ArrayPattern"] > ${way}`).join(),
    message: 'Give each variable a declaration of its own.',
  },
  {
    selector: 'SpreadElement > :matches(ArrayExpression, ObjectExpression)',
    message: 'Write the elements of the literal without a spread.',
  },
];

const DROPPED_ERRORS = {
  selector: [
    'CatchClause[param=null]',
    'CallExpression[callee.property.name="catch"] > ArrowFunctionExpression[params.length=0]',
    'CallExpression[callee.property.name="then"] > ArrowFunctionExpression[params.length=0]:nth-child(2)',
    'MemberExpression[property.name="allSettled"]',
  ].join(),
  message: 'Pass the error to reportIfUnexpected or fallBackTo of system/unexpected.ts.',
};

export default tseslint.config(
  { ignores: ['dist/**', 'node_modules/**', 'test/fixtures/**', '.vscode-test/**', '.cache/**'] },
  { rules: { 'no-restricted-syntax': ['error', ...PACKED_CODE] } },
  {
    files: ['src/**/*.ts', 'practice/src/**/*.ts', 'test/**/*.ts', 'practice/test/**/*.ts'],
    extends: [js.configs.recommended, tseslint.configs.strict, tseslint.configs.stylistic],
    plugins: { security },
    rules: {
      '@typescript-eslint/consistent-type-imports': 'error',
      'security/detect-child-process': 'error',
      'security/detect-eval-with-expression': 'error',
      'no-console': 'error',
    },
  },
  {
    // Rules that need types take most of lint's time, so tests go without them.
    files: ['src/**/*.ts', 'practice/src/**/*.ts'],
    extends: [tseslint.configs.strictTypeCheckedOnly, tseslint.configs.stylisticTypeCheckedOnly],
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    rules: {
      '@typescript-eslint/switch-exhaustiveness-check': 'error',
      '@typescript-eslint/restrict-template-expressions': ['error', { allowNumber: true }],
      '@typescript-eslint/no-confusing-void-expression': ['error', { ignoreArrowShorthand: true }],
      '@typescript-eslint/no-misused-promises': 'error',
    },
  },
  {
    files: ['src/core/**/*.ts', 'src/planner/**/*.ts'],
    rules: forbid(
      ['vscode', 'ssh2', 'digitalocean-js', 'axios', 'node:http', 'node:https', 'node:net'],
      [...BEHIND_PORTS, ...NOT_IN_ENGINE],
    ),
  },
  {
    files: ['src/core/deploy/flow/{file,shared}/**/*.ts'],
    rules: {
      'no-restricted-properties': [
        'error',
        { property: 'draftFolder', message: 'What applies a deis.jsonc guesses nothing.' },
      ],
    },
  },
  { files: ['src/engine.ts'], rules: forbid(['vscode'], NOT_IN_ENGINE) },
  {
    files: ['src/adapters/**/*.ts'],
    rules: forbid(['vscode'], [...PLATFORMS, ...PROVIDERS, ...AGENT, ...NOT_IN_ENGINE]),
  },
  { files: ['src/providers/**/*.ts'], rules: forbid(['vscode'], [...PLATFORMS, ...AGENT, ...NOT_IN_ENGINE]) },
  {
    files: ['src/platforms/deis/**/*.ts'],
    rules: forbid(['vscode'], ['**/swarm/**', ...AGENT, ...PROVIDERS, ...NOT_IN_ENGINE]),
  },
  { files: ['src/platforms/swarm/**/*.ts'], rules: forbid(['vscode'], ['**/deis/**', ...PROVIDERS, ...NOT_IN_ENGINE]) },
  // This code runs on the nodes.
  {
    files: ['src/agent/**/*.ts', 'src/protocol/**/*.ts'],
    rules: forbid(
      ['vscode', ...CLIENTS],
      [...PLATFORMS, ...PROVIDERS, '!**/providers/reservedIpCalls', ...NOT_IN_ENGINE],
    ),
  },
  { files: ['src/agent/**/*.ts'], rules: { 'no-restricted-syntax': ['error', ...PACKED_CODE, DROPPED_ERRORS] } },
  {
    files: ['src/ui/**/*.ts', 'src/extension.ts', 'src/services.ts', 'src/commands.ts', 'src/rows.ts'],
    rules: forbid(CLIENTS, [...BEHIND_PORTS, '!./providers/descriptors', ...PRACTICE_INSIDE]),
  },
  {
    files: ['src/ui/**/*.ts', 'src/*.ts'],
    ignores: ['src/ui/dialogs.ts', 'src/ui/progress.ts'],
    rules: { 'no-restricted-syntax': ['error', ...PACKED_CODE, ...TEXTS_WITH_LINKS] },
  },
  {
    files: ['src/**/*.ts'],
    plugins: { local: { rules: { 'no-reading-messages': noReadingMessages } } },
    rules: { 'local/no-reading-messages': 'error' },
  },
  { files: ['src/pages/**/*.ts'], rules: forbid(['vscode', ...CLIENTS], [...BEHIND_PORTS, ...PRACTICE_INSIDE]) },
  {
    files: ['practice/src/**/*.ts'],
    rules: forbid(['vscode', 'digitalocean-js', 'axios'], ['**/ui/**', '**/core/**', ...BEHIND_PORTS]),
  },
  {
    files: ['scripts/**/*.mjs', '*.mjs', 'test/**/*.{mjs,cjs}'],
    extends: [js.configs.recommended],
    languageOptions: {
      globals: {
        process: 'readonly',
        __filename: 'readonly',
        console: 'readonly',
        URL: 'readonly',
        URLSearchParams: 'readonly',
        Buffer: 'readonly',
        setTimeout: 'readonly',
        clearTimeout: 'readonly',
        setInterval: 'readonly',
        clearInterval: 'readonly',
        fetch: 'readonly',
        AbortSignal: 'readonly',
        AbortController: 'readonly',
        performance: 'readonly',
        document: 'readonly',
        window: 'readonly',
        localStorage: 'readonly',
      },
    },
  },
  prettier,
);
