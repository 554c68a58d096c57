import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { withKey } from '../../../../src/core/deploy/file/edit';
import { parseAppFile } from '../../../../src/core/deploy/file/parse';
import { escapeReferences, fillIn } from '../../../../src/core/deploy/file/references';

const inApp = (keys: string): string => `{\n"apps": {\n"api": {},\n"site": {\n${keys}\n}}}`;

describe('The format of deis.jsonc', () => {
  it('takes comments, trailing commas, CRLF and a byte-order mark, and keeps the order of the apps', () => {
    const { apps } = parseAppFile(
      '\uFEFF// Mine\r\n{ "apps": { "site": { /* none */ }, "1": { "redis": true, }, }, }\r\n',
    );
    assert.deepEqual(apps, [{ key: 'site' }, { key: '1', redis: true }]);
  });

  for (const [text, line, expected] of [
    ['', 1, /The key "apps" is missing/],
    ['[]', 1, /"apps" is missing|must be an object/],
    ['{\n"app": {} }', 2, /The nearest one is "apps"/],
    [inApp('"password": "a"'), 5, /"password" is not a key here\. You can write "folder", /],
    ['{ "apps": { "a": {} },\n"environments": {} }', 2, /here\. You can write "version", "apps"\.$/],
    [inApp('"environments": {}'), 5, /here\. You can write "folder", /],
    [inApp('"sticky": true'), 5, /The nearest one is "stickySessions"/],
    [inApp('"buildenv": "A"'), 5, /The nearest one is "buildEnv"/],
    ['{ "apps": {} }', 1, /at least one app/],
    ['{ "new": 1,\n"version": 2, "apps": { "a": {} } }', 2, /only version 1/],
    ['['.repeat(50_000), 1, /nested too deeply/],
    [inApp('"redis": true\n"port": 80'), 6, /A comma is missing/],
    [inApp('"redis": true,\n"redis": false'), 6, /there twice/],
    [inApp('"redis": "yes"'), 5, /true or false/],
    [inApp('"processes": []'), 5, /can't be a list/],
    [inApp('"processes": { "web": {\n"cuont": 2 } }'), 6, /The nearest one is "count"/],
    [inApp('"processes": { "web": { "count": 101 } }'), 5, /from 0 to 100/],
    [inApp('"folder": "a/../../b"'), 5, /inside the folder/],
    [inApp('"init": { "sql": ["a.sql",\n"/etc/passwd"] }'), 6, /inside the folder/],
    [inApp('"paths": { "api": "api" }'), 5, /begin with a slash/],
    [inApp('"paths": { "/api": "apj" }'), 5, /The nearest one is "api"/],
    [inApp('"paths": { "/api": { "app": "api",\n"stirp": true } }'), 6, /The nearest one is "strip"/],
    [inApp('"env": { "A": 1 }'), 5, /must be a text in double quotes/],
    [inApp('"env": { "A": { "generat": true } }'), 5, /The nearest one is "generate"/],
    [inApp('"env": { "A": {} }'), 5, /either "generate"/],
    [inApp('"env": { "__proto__": "a" }'), 5, /reserved/],
    [inApp('"env": { "A": "${{other.url}}" }'), 5, /not an app of this file/],
    [inApp('"env": { "A": "${{api.uri}}" }'), 5, /The nearest one is "url"/],
    [inApp('"env": { "A": "K\uFFFDln" }'), 5, /UTF-8/],
    [inApp('"database": true,\n"env": { "DATABASE_URL": "postgres://far/away" }'), 6, /The cluster sets DATABASE_URL/],
    [inApp('"image": "nginx",\n"folder": "a"'), 6, /is not built/],
  ] as const)
    it(`refuses ${JSON.stringify(text.replace(/^.*"site": \{/s, '').slice(0, 50))} with its line`, () =>
      assert.throws(() => parseAppFile(text), { fileLine: line, message: expected }));

  it('keeps a reference as text if its dollar sign is doubled', () => {
    const apps = [{ key: 'api', name: 'shop-api', url: 'https://shop.example.test:8443' }];
    assert.equal(
      fillIn('${{api.host}} $${{api.host}} $${{redis.url}}', apps),
      'shop.example.test ${{api.host}} $${{redis.url}}',
    );
    const text = '${{api.url}} $${{x}} ${{redis.url}}';
    assert.equal(fillIn(escapeReferences(text), apps), text);
  });

  it('is edited without a change of its comments', () => {
    const before =
      '{\r\n  "apps": {\r\n    "site": { // Ours\r\n      "port": 80 // Why\r\n      // "redis": true,\r\n    }\r\n  }\r\n}';
    const added = withKey(before, ['apps', 'site', 'redis'], true);
    assert.equal(added, before.replace('"port"', '"redis": true,\r\n      "port"'));
    const nested = withKey(withKey(added, ['apps', 'site', 'env', 'A'], 'a'), ['apps', 'site', 'env', 'B'], {
      ask: true,
    });
    assert.deepEqual(parseAppFile(withKey(nested, ['apps', 'site', 'port'], 81)).apps, [
      { key: 'site', port: 81, redis: true, env: { A: 'a', B: { ask: true } } },
    ]);
  });
});
