import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { hideValues } from '../../../../src/core/hiding/hideValues';
import { excerpt } from '../../../../src/core/parse/reply';

const hide = (text: string, values: Record<string, string>): string => hideValues(text, Object.entries(values));
const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);
const hex = (char: string, digits: number): string => char.charCodeAt(0).toString(16).padStart(digits, '0');

const FORMS: Record<string, (value: string) => string> = {
  plain: (value) => value,
  url: encodeURIComponent,
  'url in lowercase': (value) => encodeURIComponent(value).replaceAll(/%../g, (escape) => escape.toLowerCase()),
  form: (value) => new URLSearchParams({ a: value }).toString().slice(2),
  json: inJson,
  'json of PHP': (value) =>
    inJson(value)
      .replaceAll('/', '\\/')
      .replaceAll(/[^ -~]/g, (char) => `\\u${hex(char, 4)}`),
  'bytes of Python': (value) =>
    inJson(value).replaceAll(/[^ -~]+/g, (run) => encodeURIComponent(run).replaceAll('%', '\\x')),
  'json in json': (value) => inJson(inJson(value)),
  'url in a url': (value) => encodeURIComponent(encodeURIComponent(value)),
  html: (value) => value.replaceAll('&', '&amp;').replaceAll('"', '&quot;').replaceAll("'", '&#x27;'),
  'in colours': (value) => `${value.slice(0, 2)}\u001b[1m${value.slice(2)}`,
};

describe('Hiding the values of an app', () => {
  it('hides a value however it is escaped, and nothing around it', () => {
    for (const value of ['hunter2', 'p@ss w/"ö\'&', 'a+b%41\\n=', 'пароль', 'sk_live_51Hx9/Qz+Lm0==', 'one\ntwo 🔑'])
      for (const [name, form] of Object.entries(FORMS))
        assert.match(
          hide(`got <${form(value)}> here`, { KEY: value }),
          /^got <\[hidden\](\n\[hidden\])?> here$/,
          `${name}: ${value}`,
        );
  });

  it('hides the parts of a URL and of a connection string', () => {
    const values = {
      DATABASE_URL: 'postgresql://app_shop:s3%40cr@10.1.2.3:6432/orders?options=tiny',
      REDIS_URL: 'redis://:r3dis@cache:6380',
      Default: 'Host=far;Password=w0rd5',
    };
    const text = 'app_shop s3@cr s3%40cr 10.1.2.3 6432 orders tiny r3dis cache w0rd5';
    assert.equal(hide(text, values), Array(10).fill('[hidden]').join(' '));
  });

  it('keeps ordinary words, and the scheme of a URL that is not the value', () => {
    const values = {
      NODE_ENV: 'production',
      DB_DIALECT: 'cockroachdb',
      DB_HOST: 'localhost',
      DATABASE_URL: 'postgresql://shop:s3cret@10.1.2.3/orders',
      DB_PASSWORD: 'postgres',
      SECRET_KEY: 'change-me-in-production',
    };
    const text = 'org.postgresql.util: jdbc:postgresql://localhost/other in production with cockroachdb';
    assert.equal(hide(text, values), text);
    assert.equal(hide(Object.values(values).slice(3).join(' , '), values), '[hidden] , [hidden] , [hidden]');
  });

  it('hides the start of a password in a URL that was cut off, as PHP does in its frames', () => {
    const values = { REDIS_URL: 'redis://:Zq7Xw4Kp9Lm2@10.1.2.3:6400', STORE: 'mysql://db:Hv3Tn8Rc@db.test/shop' };
    const text = "#0 /app/a.php(5): connect('redis://:Zq7Xw4...', 'mysql://db:Hv3T...')";
    assert.equal(hide(text, values), "#0 /app/a.php(5): connect('[hidden]...', '[hidden]...')");
  });

  it('hides an ordinary word that is a secret, and any other word', () => {
    for (const [name, value, word = value] of [
      ['ADMIN_PASSWORD', 'production'],
      ['STORE', 'mysql://shop:development@db.test/shop', 'development'],
      ['STORE', 'mysql://shop:x@db.test/shop?sslpassword=staging', 'staging'],
      ['Default', 'Host=far;Password=postgres', 'postgres'],
      ['DOOR', 'sunshine'],
    ] as const)
      assert.equal(hide(`got ${word}.`, { NODE_ENV: 'production', [name]: value }), 'got [hidden].');
  });

  it('hides each line of a value in a log, and a value that was split or cut off', () => {
    const key = 'MIIEvQIBADANBgkqhkiG9w0BAQEF\nAb3=';
    assert.equal(
      hide('web.1 v2: MIIEvQIBADANBgkqhkiG9w0BAQEF\nweb.1 v2: Ab3=', { key }),
      'web.1 v2: [hidden]\nweb.1 v2: [hidden]',
    );
    assert.equal(hide("input_value='MIIEvQIBADANB...kiG9w0BAQEF'", { key }), "input_value='[hidden]...[hidden]'");
    assert.doesNotMatch(hide(excerpt(`${'x'.repeat(192)}${key}`, 200), { key }), /MII/);
    assert.doesNotMatch(hide(`${key.slice(0, 28)}${'x'.repeat(63_995)}`, { key }), /AQEF/);
  });

  it('hides a value in the header of a login', () => {
    for (const user of ['a', 'ab', 'abc']) {
      const login = Buffer.from(`${user}:correct-horse-battery`).toString('base64');
      assert.match(
        hide(`Basic ${login}`, { PASSWORD: 'correct-horse-battery' }),
        /^Basic \w{0,8}\[hidden\][\w=]{0,4}$/,
      );
    }
  });

  it('hides a very short value only where it can be told from other text', () => {
    const text = 'PIN=42\n{"PIN": "42"}\n42\nweb.1 v2: 42\nserved 42 requests';
    assert.equal(
      hide(text, { PIN: '42', EMPTY: '' }),
      'PIN=[hidden]\n{"PIN": "[hidden]"}\n[hidden]\nweb.1 v2: [hidden]\nserved 42 requests',
    );
  });

  it('copes with the largest configuration and output', { timeout: 60_000 }, () => {
    const values = Array.from({ length: 6 }, (_, at): [string, string] => ['A', `${at}=\\`.repeat(10_000)]);
    assert.match(hideValues(`${'% \\a='.repeat(800_000)}end`, values), /end$/);
  });
});
