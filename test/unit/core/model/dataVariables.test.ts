import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { addressIn } from '../../../../src/core/model/data/dataVariables';

describe('The address in a variable', () => {
  const moves = ([name = '', before = '', after = '']: string[]): boolean =>
    addressIn(name, before) !== addressIn(name, after);

  it('does not change with a password, a mobile app or a mail service', () => {
    const changes = [
      ['DB_PASSWORD', 'postgres', 'a-better-one'],
      ['REDIS_URL', 'rediss://first@a.example:6379', 'rediss://second@a.example:6379'],
      ['REDIS_URL', 'redis://:first@a.example', 'redis://default:first@a.example'],
      ['CORS_ORIGINS', 'capacitor://localhost,https://a.example', 'capacitor://localhost,https://b.example'],
      ['OAUTH_REDIRECT_URI', 'myapp://login', 'myapp://auth'],
      ['MAILER_DSN', 'sendgrid+api://first@default', 'sendgrid+api://second@default'],
      ['MAILER_DSN', 'null://null', 'smtp://a.example'],
    ];
    assert.deepEqual(changes.filter(moves), []);
  });

  it('changes with the place of a store, whatever the variable is called', () => {
    const changes = [
      ['REDIS_URL', 'rediss://first@a.example/1', 'rediss://first@a.example/2'],
      ['REDIS_URL', 'redis://a.example:6379?password=p@ss', 'redis://b.example:6379?password=p@ss'],
      ['REDIRECTS', 'postgres://a.example/db', 'postgres://b.example/db'],
      ['REDIRECT_STORE', 'neo4j://a.example', 'neo4j://b.example'],
      ['MAILER_QUEUE', 'amqp://a.example', 'amqp://b.example'],
      ['PASSPORT_STORE', 'mysql:host.example/one', 'mysql:host.example/two'],
    ];
    assert.deepEqual(changes.filter(moves), changes);
  });
});
