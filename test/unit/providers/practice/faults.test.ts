import assert from 'node:assert/strict';
import { afterEach, describe, it } from 'node:test';
import { createClock } from '../../../../src/adapters/net/clock';
import { createFaultApi } from '../../../../src/providers/practice/faults';
import type { ClusterError } from '../../../../src/core/model/errors';
import type { FaultApi } from '../../../../src/core/ports/provider';
import { json, startLab, type Answer, type Lab } from '../../adapters/labServer';

describe('The adapter for simulated failures', () => {
  let lab: Lab | undefined;
  afterEach(async () => {
    await lab?.close();
    lab = undefined;
  });
  const against = async (answer: Answer): Promise<FaultApi> => {
    const { origin } = (lab = await startLab(answer));
    return createFaultApi({ open: () => Promise.resolve({ api: origin, token: 'secret' }), clock: createClock() });
  };
  const wordsOf = async (failing: Promise<unknown>): Promise<[string, string]> => {
    let words: [string, string] | undefined;
    await assert.rejects(failing, ({ code, message }: ClusterError) => {
      words = [code, message];
      return true;
    });
    return words ?? assert.fail();
  };

  it('a failure is sent unchanged, and the active one is returned', async () => {
    const fault = { kind: 'clock-drifts', dropletId: 7, seconds: -90, forMs: 5_000 } as const;
    const active = { id: 'a1', fault, endsAt: 17 };
    const faults = await against((_request, response) => json(response, 201, { fault: active }));

    assert.deepEqual(await faults.add(fault), active);
    const [{ method, url, headers, body } = assert.fail()] = lab?.seen ?? [];
    assert.equal(`${method} ${url.pathname} ${body}`, `POST /practice/faults ${JSON.stringify(fault)}`);
    assert.equal(headers.authorization, 'Bearer secret');
  });

  it('active failures are listed with their remaining time', async () => {
    const known = [
      { id: 'a', fault: { kind: 'api-lies', lie: 'garbles', times: 3 }, left: 2 },
      { id: 'b', fault: { kind: 'network-split', groups: [[1, 2], [3]] } },
    ];
    const faults = await against((_request, response) => json(response, 200, { faults: known }));

    assert.deepEqual(await faults.list(), known);
  });

  it('one or all failures can be ended, and a missing one is no error', async () => {
    const faults = await against(({ url }, response) =>
      url.search === '' ? response.writeHead(204).end() : json(response, 404, { id: 'not_found', message: 'Gone' }),
    );
    await faults.remove();
    await faults.remove('a&b');

    assert.deepEqual(
      lab?.seen.map(({ method, url }) => `${method} ${url.searchParams.get('id') ?? 'all'}`),
      ['DELETE all', 'DELETE a&b'],
    );
  });

  it('the message of a refused failure is passed on', async () => {
    const answers = [
      { status: 404, message: 'There is no droplet 7.' },
      { status: 400, message: 'fault: seconds: Expected a number' },
    ];
    const faults = await against((_request, response) => {
      const { status = 500, message } = answers.shift() ?? {};
      json(response, status, { id: 'x', message });
    });
    const fault = { kind: 'disk-fills', dropletId: 7 } as const;

    assert.deepEqual(await wordsOf(faults.add(fault)), ['notFound', 'There is no droplet 7.']);
    assert.deepEqual(await wordsOf(faults.add(fault)), ['invalidInput', 'fault: seconds: Expected a number.']);
    assert.equal((await wordsOf(faults.add(fault)))[0], 'practiceUnavailable');
  });

  it('an error is reported if the practice cloud has ended or sends another reply', async () => {
    const odd = await against((_request, response) => json(response, 200, { faults: [{ id: 'a' }] }));
    assert.deepEqual(await wordsOf(odd.list()), [
      'practiceUnavailable',
      'Unexpected reply from the practice cloud (/practice/faults, status 200).',
    ]);
    await lab?.close();
    const gone = lab?.origin ?? '';
    lab = undefined;
    const faults = createFaultApi({
      open: () => Promise.resolve({ api: gone, token: 'secret' }),
      clock: createClock(),
    });

    assert.equal((await wordsOf(faults.list()))[0], 'practiceUnavailable');
  });

  it('a call can be aborted', async () => {
    const stop = new AbortController();
    const faults = await against(() => stop.abort());

    await assert.rejects(faults.list(stop.signal), { name: 'AbortError' });
  });
});
