import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { localhostWarning } from '../../../../src/core/apps/localhostWarning';

describe('The warning about localhost in a configuration', () => {
  it('names the variable and never its value', () => {
    for (const value of [
      'postgres://ada:secret@localhost',
      'postgres://ada:secret/@LOCALHOST:5432/shop',
      'redis://127.0.0.1:6379',
      'jdbc:mysql://[::1]/shop',
      'password=secret host=localhost',
      'Server=127.0.0.1;Password=secret',
      'ada:secret@tcp(localhost:3306)/shop',
      'localhost',
      'localhost:9092,localhost:9093',
    ]) {
      const warning = localhostWarning({ DATABASE_URL: value, LEVEL: 'debug' }) ?? '';
      assert.match(warning, /^DATABASE_URL points to localhost\./, value);
      assert.doesNotMatch(warning, /secret/);
    }
  });

  it('leaves other hosts, email addresses, removed values and lists of allowed hosts alone', () => {
    const values = {
      A: 'postgres://localhost:secret@db.example.com/localhost',
      B: 'https://localhost.example.com',
      C: 'http://shop.localhost:8080',
      D: 'root@localhost',
      E: null,
      ALLOWED_HOSTS: 'localhost',
    };
    assert.equal(localhostWarning(values), undefined);
  });
});
