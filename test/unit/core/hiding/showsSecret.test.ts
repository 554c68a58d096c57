import assert from 'node:assert/strict';
import { it } from 'node:test';
import { showsSecret } from '../../../../src/core/hiding/showsSecret';

const findSecrets = (values: Record<string, string>): string[] =>
  Object.entries(values).flatMap((value) => (showsSecret(value) ? value[0] : []));

it('A name or a form shows a secret', () => {
  const values = {
    DB_PASSWORD: 'word',
    jwtSecret: 'word',
    STRIPE_KEY_LIVE: 'word',
    ADMIN_PIN: '1234',
    SLACK_WEBHOOK: 'https://hooks.test/a',
    A: 'https://token@errors.test/1',
    B: 'Server=db;Password=word',
    C: 'Bearer abc123',
    D: '4f9a7c21e8b34f9a7c21e8b3',
    E: 'sk_live_word',
    F: '-----BEGIN PRIVATE KEY-----',
    SMTPPASS_2: 'word',
    adminPass: 'word',
    ADMINPW: 'word',
    DB_PSWD: 'word',
    MAIL_PSW: 'word',
    BASICAUTH: 'ann:word',
    apiTokenLive: 'word',
    VPN_PSK: 'word',
    SMTP_CREDS: 'ann:word',
    OTP_SEED: 'word',
    WALLET_MNEMONIC: 'one two three',
    JWT_SIGNATURE: 'word',
    G: 'postgres://ann:wo/rd@db.test/shop',
    H: 'ann:word@tcp(db.test:3306)/shop',
    I: 'https://maps.test/api?v=3&key=word',
    J: 'https://files.test/a?sig=word',
  };
  assert.deepEqual(findSecrets(values), Object.keys(values));
});

it('A setting shows no secret', () => {
  const values = {
    NODE_ENV: 'production',
    TOKEN_TTL: '3600',
    KEYBOARD: 'german',
    AUTHOR: 'Ann Smith',
    COMPASS_POINT: 'north',
    MAIL_FROM: 'Shop: <ann@shop.test>',
    CONTACT: 'mailto:ann@shop.test',
    FEED: 'https://social.test:8443/@ann',
    TZ: 'Europe/Berlin',
    API_URL: 'https://api.example.com/v1/orders?limit=20',
    DJANGO_SETTINGS_MODULE: 'config.settings.production',
  };
  assert.deepEqual(findSecrets(values), []);
});
