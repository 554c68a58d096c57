import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { diagnoseRequest } from '../../../../src/core/deploy/diagnosis/failedRequest';

const APP = { name: 'shop', hosts: [], configNames: [], hasDatabase: true, hasRedis: false, commands: new Map() };
const causeOf = (...lines: string[]) => diagnoseRequest(lines, APP)?.cause;

const REQUEST_LINES = [
  'POST /error 500 3.1 ms - 21',
  '10.0.0.1 - "POST /signup HTTP/1.1" 500 Internal Server Error',
  '{"method":"POST","status":500,"error":""}',
  '(node:1) DeprecationWarning: this is not supported',
];

describe('The cause of a failed request', () => {
  it('is not a line that only reports the request', () => assert.equal(causeOf(...REQUEST_LINES), undefined));

  for (const line of [
    'column "mail" does not exist',
    'secretOrPrivateKey must have a value',
    '2027/01/02 03:04:05 http: panic serving 10.0.0.1:4000: assignment to entry in nil map',
  ])
    it(`may be the line: ${line}`, () =>
      assert.equal(causeOf(line, ...REQUEST_LINES), `The output reports "${line}".`));

  it('is the message of a line of JSON', () =>
    assert.equal(
      causeOf('{"level":50,"err":{"message":"no \\"cart\\""},"msg":"request"}'),
      'The output reports "no "cart"".',
    ));

  it('has the place of a stack trace', () =>
    assert.equal(
      causeOf('TypeError: no cart', '    at pay (/app/pay.js:7:3)', ...REQUEST_LINES),
      'The output reports "TypeError: no cart" at pay.js:7.',
    ));
});
