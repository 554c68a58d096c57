import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { it, type TestContext } from 'node:test';
import type { Agent } from '../../../../src/agent/apps/agent';
import { visitApp } from '../../../../src/agent/apps/visit';
import { describeHomePage, warnOfSilence } from '../../../../src/core/deploy/release/deployNotes';
import { DEFAULT_SETTINGS } from '../../../../src/core/model/apps/appSettings';

/** The router's part. It can let the visit's time run out. */
type OnRequest = (socket: Socket, endTime: () => void, request: string) => void;

async function visitWith(t: TestContext, onRequest: OnRequest, settings = DEFAULT_SETTINGS) {
  const limit = new AbortController();
  const router = createServer((socket) =>
    socket.once('data', (data) => onRequest(socket, () => limit.abort(), String(data))),
  );
  await once(router.listen(0, '127.0.0.1'), 'listening');
  const { port } = router.address() as AddressInfo;
  const { get } = http;
  t.mock.method(AbortSignal, 'timeout', () => limit.signal);
  t.mock.method(http, 'get', (options: object, onReply: () => void) => get({ ...options, port }, onReply));
  syncBuiltinESMExports();
  t.after(() => {
    router.close();
    t.mock.restoreAll();
    syncBuiltinESMExports();
  });
  const served = { domain: 'test', routes: [{ app: 'shop', hosts: ['shop.test'], settings }] };
  const agent = { address: '127.0.0.1', router: { served }, peers: { living: [] } };
  return await visitApp(agent as unknown as Agent, 'shop');
}

const warningsAfter = async (t: TestContext, onRequest: OnRequest) =>
  warnOfSilence(await visitWith(t, onRequest)).join();

for (const [healthCheck, answersAt] of [
  ['/up', '/up'],
  ['/of-another-app', undefined],
  ['image', undefined],
] as const)
  it(`An app without a home page and with the health check ${healthCheck} answers at ${answersAt ?? 'no other path'}`, async (t) => {
    const answer: OnRequest = (socket, _, request) =>
      socket.end(`HTTP/1.1 ${request.startsWith('GET /up ') ? 200 : 404} X\r\ncontent-length: 0\r\n\r\n`);
    const visit = await visitWith(t, answer, { ...DEFAULT_SETTINGS, healthCheck });
    assert.deepEqual([visit.answersAt, describeHomePage(visit) === undefined], [answersAt, answersAt !== undefined]);
  });

it('A port that takes a request and stays silent is named at the end of a deploy', async (t) =>
  assert.match(await warningsAfter(t, (_, endTime) => endTime()), /accepts connections.*no answer.*HTTP\/1\.1/));

for (const [who, isNamed] of [
  ['deis', true],
  ['WordPress', false],
] as const)
  it(`After a redirect by ${who}, silence is ${isNamed ? '' : 'not '}named`, async (t) => {
    let requests = 0;
    const redirect = `HTTP/1.1 308 Moved\r\nlocation: /in\r\nx-redirect-by: ${who}\r\ncontent-length: 0\r\n\r\n`;
    const warning = await warningsAfter(t, (socket, endTime) => (requests++ === 0 ? socket.end(redirect) : endTime()));
    assert.equal(warning !== '', isNamed);
  });

it('A router that closes the connection is not taken for a silent port', async (t) =>
  assert.equal(await warningsAfter(t, (socket) => socket.destroy()), ''));
