import assert from 'node:assert/strict';
import dns from 'node:dns';
import type { ServerResponse } from 'node:http';
import { describe, it, type TestContext } from 'node:test';
import { writeTestMessage } from '../../../../src/agent/alerts/messages';
import { sendMessage } from '../../../../src/agent/alerts/webhook';
import { ALERT_FORMATS, alertSettingsProblem, detectFormat } from '../../../../src/core/model/cluster/alerts';
import { startReceiver } from '../../../webhookReceiver';

const NAME = `<!channel> @everyone [a](https://example.com) *é*\r\n${'.'.repeat(5_000)}`;
const message = writeTestMessage({ cluster: NAME, nodes: 5, up: 5, mayFail: 2 }, NAME);

async function sendTo(t: TestContext, answer: (reply: ServerResponse) => unknown) {
  const { origin, requests } = await startReceiver(t, '127.0.0.1', answer);
  const failure = await sendMessage({ url: `${origin}/secret`, format: 'json' }, message);
  assert.equal(requests.length, 1);
  assert.doesNotMatch(failure?.problem ?? '', /secret|127/);
  return failure;
}

describe('Webhooks', () => {
  it('keeps a name from becoming a mention, a link or too long', () => {
    assert.doesNotMatch(message.text, /[<>@*&\n]|\]\(|:\/|\w\.\w/);
    assert.ok(message.text.length < 2_000);
  });

  it('sends each format, with the login and the query of the address', async (t) => {
    const { origin, requests } = await startReceiver(t, '127.0.0.1');
    const url = `${origin.replace('//', '//ann:p%40ss@')}/hook?thread_id=1`;
    for (const format of ALERT_FORMATS) assert.equal(await sendMessage({ url, format }, message), undefined);
    const [slack, discord, ntfy, json] = requests;
    const { text } = message;
    assert.deepEqual(JSON.parse(slack?.body ?? ''), { text, mrkdwn: false, unfurl_links: false, unfurl_media: false });
    assert.deepEqual(JSON.parse(discord?.body ?? ''), { content: text, allowed_mentions: { parse: [] }, flags: 4 });
    assert.equal(discord?.url, '/hook?thread_id=1&wait=true');
    assert.deepEqual([ntfy?.body, ntfy?.headers.authorization], [text, `Basic ${btoa('ann:p@ss')}`]);
    assert.deepEqual(JSON.parse(json?.body ?? ''), message);
  });

  it('reads Retry-After as seconds or as a date', async (t) => {
    const waitOf = async (header: string) =>
      (await sendTo(t, (reply) => reply.writeHead(429, { 'retry-after': header }).end('secret')))?.retryAfterMs ?? NaN;
    assert.deepEqual([await waitOf('1.5'), await waitOf('-1'), await waitOf('soon')], [1_500, 0, 0]);
    assert.ok((await waitOf(new Date(Date.now() + 600_000).toUTCString())) > 500_000);
  });

  it('does not follow a redirect, or wait for the end of a reply', async (t) => {
    const failure = await sendTo(t, (reply) => reply.writeHead(307, { location: '/secret2' }).end());
    assert.match(failure?.problem ?? '', /307.*redirect/);
    assert.equal(await sendTo(t, (reply) => reply.write('x'.repeat(1e6))), undefined);
  });

  it('reports a webhook that hangs up or does not answer', async (t) => {
    assert.match((await sendTo(t, (reply) => reply.destroy()))?.problem ?? '', /ECONNRESET/);
    const timeout = new AbortController();
    t.mock.method(AbortSignal, 'timeout', () => timeout.signal);
    assert.match((await sendTo(t, () => timeout.abort()))?.problem ?? '', /within 10 seconds/);
  });

  it('waits for a slow connection, although the name also has an address that does not work', async (t) => {
    const { origin } = await startReceiver(t, '127.0.0.1');
    const addresses = [
      { address: '127.0.0.1', family: 4 },
      { address: '::1', family: 6 },
    ];
    t.mock.method(dns, 'lookup', (_name: string, _options: object, answer: (error: null, all: object[]) => void) =>
      setImmediate(() => {
        answer(null, addresses);
        // While the thread is blocked, the first connection looks as slow as one to another continent.
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
      }),
    );
    const url = origin.replace('127.0.0.1', 'localhost');
    assert.equal(await sendMessage({ url, format: 'json' }, message), undefined);
  });

  it('recognizes the public services, and refuses a wrong address without quoting it', () => {
    const places = ['hooks.slack.com/services/a', 'ptb.discord.com/api/webhooks/1/a', 'ntfy.sh/a', 'notdiscord.com/a'];
    assert.deepEqual(
      places.map((place) => detectFormat(`https://${place}`)),
      ['slack', 'discord', 'ntfy', undefined],
    );
    for (const url of [
      'secret',
      'ftp://secret/a',
      'https://a/secret b',
      'https://secret',
      `https://a/${'secret'.repeat(400)}`,
    ])
      assert.doesNotMatch(alertSettingsProblem({ url, format: 'ntfy' }) ?? assert.fail(url), /secret/);
  });
});
