import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { withKey } from '../../../../src/core/deploy/file/edit';
import { parseAppFile } from '../../../../src/core/deploy/file/parse';
import { escapeReferences, fillIn } from '../../../../src/core/deploy/file/references';

const inApp = (keys: string): string => `{\n"apps": {\n"api": {},\n"site": {\n${keys}\n}}}`;

describe('The format of deis.jsonc', () => {
  it('takes comments, trailing commas and CRLF, and keeps the order of the apps', () => {
    const { apps } = parseAppFile('// Mine\r\n{ "apps": { "site": { /* none */ }, "1": { "redis": true, }, }, }\r\n');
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
    [inApp('<<<<<<< HEAD\n"port": 80\n=======\n"port": 81\n>>>>>>> main'), 5, /conflict marker of git/],
    [inApp('"port": 80,\n>>>>>>> main'), 6, /conflict marker of git/],
    [inApp('\u00A0\u00A0"port": 80'), 5, /a no-break space \(U\+00A0\)/],
    [inApp('"redis": true\u200B'), 5, /a zero-width space \(U\+200B\)/],
    [inApp('"port":\u3000 80'), 5, /an invisible character \(U\+3000\)/],
    [`${inApp('')}\n/\0/\0 \0a\0`, 7, /UTF-16.*PowerShell/],
    [inApp('"release": "a\tb"'), 5, /a tab \(U\+0009\).*write \\t/],
    [`\`\`\`jsonc\n${inApp('')}\n\`\`\``, 1, /Markdown/],
    [inApp('"public": False'), 5, /Write false in lowercase/],
    [inApp('"folder": "a";'), 5, /a comma in place of the semicolon/],
    [inApp('"port"=80'), 5, /a colon in place of the equals sign/],
    [inApp('# mine'), 5, /comment begins with \/\//],
    [inApp('“port”: 80'), 5, /"“" is not a quote in JSON/],
    [inApp("'port': 80"), 5, /"'" is not a quote in JSON/],
    [inApp('"folder": client'), 5, /"client" is not expected here.*double quotes/],
    [inApp('"release": "echo "hi""'), 5, /ends at the quote before "hi".*write \\"/],
    [inApp('"release": "sleep "1""'), 5, /ends at the quote before "1"/],
    [inApp('"port": 080'), 5, /must not begin with a zero/],
    [inApp('"port": 80,,'), 5, /a comma too many/],
    [inApp('"port": ,'), 5, /A value is missing/],
    [inApp('"buildEnv": ["A"'), 6, /does not match/],
    [inApp('/* mine'), 5, /comment is not closed/],
    ['{\n"apps": { "site": {} },\n', 3, /The file ends before/],
    [inApp(String.raw`"folder": ".\backend"`), 5, /forward slashes/],
    [inApp(String.raw`"folder": "src\ui"`), 5, /forward slashes/],
    ['{ "version": "1", "apps": { "a": {} } }', 1, /the number 1, without quotes/],
    ['{ "folder": "client" }', 1, /"folder" is a key of an app.*"apps": \{ "site"/],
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
