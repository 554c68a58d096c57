import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseDockerignore, type Verdict } from '../../../../src/adapters/folder/dockerignore';

const judge = (text: string, name: string, separator = '/'): Verdict =>
  name.split('/').reduce((verdict, part) => verdict.of(part), parseDockerignore(text, '.dockerignore', separator));

/** The rules, what they exclude, and what they leave. The verdicts are those of moby/patternmatcher. */
const CASES: readonly (readonly [string, readonly string[], readonly string[]])[] = [
  ['**/log', ['log', 'src/log/a'], ['src/Log/Writer.php', 'blog']],
  ['app/(internal)', ['app/(internal)/page.js'], ['app/internal/page.js']],
  ['.env (1)', ['.env (1)'], ['.env 1', 'aenv (1)']],
  ['docs/c++', ['docs/c++/a'], ['docs/c', 'docs/cc']],
  ['*$py.class\n{a,b}\na|b', ['a$py.class', '{a,b}', 'a|b'], ['a', 'b']],
  ['*.md\ntemp?', ['a.md', '.md', 'temp1', 'temp😀'], ['docs/a.md', 'temp', 'temp/1']],
  ['**.log', ['a.log', 'a/b.log'], ['a.logs']],
  ['a/**/b\nc/**', ['a/b', 'a/x/y/b', 'c/d'], ['a/xb', 'c']],
  ['*.py[cod]\n[a-c]x\n[^a]y\n[!a]z', ['a.pyc', 'bx', 'by', 'az', '!z'], ['a.py', 'dx', 'ay', 'bz']],
  ['v[[:digit:]]', ['v1'], ['vd']],
  ['app/[id]', ['app/i'], ['app/[id]']],
  ['app/\\[id\\]\n[[]a]\n\\#a\n\\!a\n\\*', ['app/[id]', '[a]', '#a', '!a', '*'], ['app/i', 'a']],
  ['/a/\n./b\nx/../c\n  d  \n.', ['a/1', 'b', 'c', 'd'], ['x', 'e/a']],
  ['#a\n #b\nc # d', ['#b', 'c # d'], ['#a', 'c']],
  ['#a\r\nb\r\n', ['b'], ['#a']],
  ['a\r\n', ['a'], []],
  ['*.md\n! README*.md\nREADME-secret.md', ['a.md', 'README-secret.md'], ['README.md']],
  ['*\n!src\nsrc/*.log', ['a', 'src/a.log'], ['src/a.js']],
  ['tmp\n!**/.keep', ['tmp/a'], ['tmp/pids/.keep']],
];

describe('a .dockerignore', () => {
  it('it excludes what Docker excludes', () => {
    for (const [text, excluded, left] of CASES) {
      const found = [...excluded, ...left].filter((name) => judge(text, name).isIgnored);
      assert.deepEqual(found, excluded, text);
    }
  });

  it('on Windows a backslash separates folders', () => {
    assert.equal(judge('bin\\Debug\\', 'bin/Debug/app.dll', '\\').isIgnored, true);
  });

  it('an excluded folder is read only if an exception may bring back a part of it', () => {
    const text = 'node_modules\ntmp\n!tmp/*/.keep';
    const answers = ['node_modules', 'tmp', 'tmp/pids'].map((name) => judge(text, name).maySendBelow());
    assert.deepEqual(answers, [false, true, true]);
  });

  it('a line that Docker refuses is named', () => {
    for (const line of [
      'app/[id',
      '[]',
      '[z-a]',
      'bin\\',
      '!',
      'a'.repeat(1001),
      `[${'[:alpha:]'.repeat(100)}`.slice(0, -1) + '\\',
    ]) {
      assert.throws(
        () => judge(`a\n${line}`, 'a'),
        { code: 'invalidInput', message: /^Line 2 of \.dockerignore/ },
        line,
      );
    }
  });

  it('a pattern with many stars does not take exponential time', () => {
    assert.equal(judge(`${'*a'.repeat(50)}b*`, 'a'.repeat(200)).isIgnored, false);
    assert.equal(judge(`${'**/'.repeat(100)}b*`, `${'a/'.repeat(50)}a`).isIgnored, false);
  });
});
