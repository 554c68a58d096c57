import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { describeDiagnosis, diagnose } from '../../../../src/core/deploy/diagnosis/diagnose';
import { diagnoseRequest } from '../../../../src/core/deploy/diagnosis/failedRequest';
import type { AppFacts } from '../../../../src/core/deploy/diagnosis/rule';

const SHOP: AppFacts = {
  name: 'shop',
  commands: new Map(),
  hosts: ['shop.example.com'],
  configNames: [],
  hasDatabase: true,
  hasRedis: false,
};
const explain = (output: string): string => describeDiagnosis(diagnose([output], { app: SHOP }));

const MAIL = [
  'Error: connect ETIMEDOUT 192.0.2.7:587',
  'dial tcp 192.0.2.7:465: i/o timeout',
  'Error: Connection timeout\n    at SMTPConnection._formatError (/app/node_modules/nodemailer/lib/smtp-connection/index.js:809:19)',
  [
    '  File "/usr/local/lib/python3.13/smtplib.py", line 312, in _get_socket',
    '    return socket.create_connection((host, port), timeout,',
    '  File "/usr/local/lib/python3.13/socket.py", line 864, in create_connection',
    '    raise exceptions[0]',
    'TimeoutError: timed out',
  ].join('\n'),
];

const NO_MAIL = [
  'Error: connect ETIMEDOUT 192.0.2.25:443',
  '10:25:25 connect timeout',
  'Error: connect ETIMEDOUT 192.0.2.7:2525',
];

const CAUSES: Record<string, readonly [output: string, message: RegExp]> = {
  'the mark of golang-migrate': [
    'error: Dirty database version 2. Fix and force version.',
    /Migration 2 has failed in an earlier deploy.*Open psql.*schema_migrations/,
  ],
  "React Router's check of the origin": [
    'Error: The `request.url` origin does not match `origin` header from a forwarded action request. Aborting the action.',
    /Add shop.example.com to allowedActionOrigins/,
  ],
  "a database's host from Compose": [
    'django.db.utils.OperationalError: could not translate host name "db" to address: Name or service not known',
    /does not use it\. It connects to the host db,/,
  ],
  'any other host from Compose': ['Error: getaddrinfo ENOTFOUND db', /connects to the host db, which was not found/],
  'a missing column': ['error: column "phone" does not exist', /column "phone" does not exist.*offers new SQL files/],
  'a missing column in an INSERT': ['error: column "phone" of relation "users" does not exist', /offers new SQL files/],
  'a module that may be installed elsewhere': [
    "ModuleNotFoundError: No module named 'django'",
    /If they have it.*uv run/,
  ],
};

describe('The cause of a failure', () => {
  it('is the blocked port if a mail server does not answer', () => {
    for (const output of MAIL) assert.match(diagnoseRequest([output], SHOP)?.advice ?? output, /block the ports.*2525/);
    for (const output of NO_MAIL) assert.doesNotMatch(explain(output), /mail/);
  });

  for (const [title, [output, message]] of Object.entries(CAUSES))
    it(`names ${title}`, () => assert.match(explain(output), message));

  it('does not promise that another deploy helps if it is unknown', () => {
    assert.doesNotMatch(explain('Error: the quota is used up'), /deploy again/);
    assert.doesNotMatch(explain('Error: getaddrinfo ENOTFOUND api.example.com'), /Compose|deploy again/);
  });
});
