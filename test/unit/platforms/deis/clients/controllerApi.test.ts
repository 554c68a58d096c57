import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createControllerApi } from '../../../../../src/platforms/deis/clients/controllerClient';
import type { Controller } from '../../../../../src/platforms/deis/clients/controllerApi';
import { ClusterError } from '../../../../../src/core/model/errors';
import type { HttpReply, HttpRequest } from '../../../../../src/core/ports/nodeConnection';
import type { EtcdApi } from '../../../../../src/platforms/deis/clients/etcdApi';
import { createNode, reply } from '../../../adapters/nodeStub';

/** `addresses`: of the controller, at each look; the last one stays. */
function open(
  addresses: readonly (string | undefined)[],
  answer: (request: HttpRequest) => HttpReply | Promise<HttpReply>,
  onLook: (look: number) => void = () => undefined,
): Controller {
  let look = 0;
  const etcd: Partial<EtcdApi> = {
    getKey(_node, key) {
      if (key.endsWith('/port')) return Promise.resolve('8000');
      onLook(look);
      return Promise.resolve(addresses[Math.min(look++, addresses.length - 1)]);
    },
  };
  return createControllerApi(etcd as EtcdApi, 1).open(createNode(answer).node, 'token');
}

/** Like a connection that another node forwards to one without power. */
const noAnswer = ({ signal }: HttpRequest): Promise<HttpReply> =>
  new Promise((_, reject) => {
    signal?.addEventListener('abort', () => reject(new Error('aborted')));
  });

const A = '10.132.0.1';

describe('Calls to the Deis controller', () => {
  for (const [what, addresses] of [
    ['runs on another node', [A, A, undefined, '10.132.0.2']],
    ['runs nowhere', [A, undefined]],
  ] as const) {
    it(`A long call ends when the controller ${what} now`, async () => {
      await assert.rejects(open(addresses, noAnswer).scale('shop', { web: 2 }), (error) => {
        assert.ok(ClusterError.is(error, 'controllerUnavailable'));
        assert.match(error.message, /stopped during the request/);
        return true;
      });
    });
  }

  it('A long call goes on while the address of the controller is missing for a moment', async () => {
    let finish: (answer: HttpReply) => void = () => undefined;
    const answer = new Promise<HttpReply>((resolve) => (finish = resolve));
    const onLook = (look: number): void => {
      if (look === 5) finish(reply(204));
    };

    await open([A, undefined, undefined, A], () => answer, onLook).scale('shop', { web: 2 });
  });

  it('A time that the controller shows with Z is read as it was set', async () => {
    const shown = '2024-06-20T12:30:00Z';
    const set = '2024-06-20T12:30:00+00:00';
    const body = JSON.stringify({ values: { BAD: shown, GOOD: shown } });

    assert.deepEqual(await open([A, set, shown], () => reply(200, body)).getConfig('shop'), { BAD: set, GOOD: shown });
  });

  it('A refusal says which field is meant', async () => {
    const refusing = (body: object): Controller => open([A], () => reply(400, JSON.stringify(body)));
    const unique = ['This field must be unique.'];

    await assert.rejects(refusing({ id: unique }).createApp('shop'), /An app with this name already exists/);
    await assert.rejects(refusing({ domain: unique }).addDomain('shop', 'a.example'), /Another app has this domain/);
    await assert.rejects(refusing({ id: ['This field may not be blank.'] }).createApp(''), /The field "id" may not be/);
  });

  it('A failed health check is reported with its reason, not as a controller that is moving', async () => {
    const body = '{"detail":"aborting, app containers failed to respond to health check"}';
    const failed = open([A], () => reply(503, body)).setConfig('shop', { A: '1' });

    await assert.rejects(failed, (error) => {
      assert.ok(ClusterError.is(error, 'controllerRefused'));
      assert.match(error.message, /failed to respond to health check\. Run Show App Logs/);
      return true;
    });
    const moving = open([A], () => reply(503, '<html>503 Service Unavailable</html>')).setConfig('shop', { A: '1' });
    await assert.rejects(moving, (error) => ClusterError.is(error, 'controllerUnavailable'));
  });

  it('A change of the configuration says that another one is running', async () => {
    const body = '{"error":"Config changes already in progress.\\n"}';

    await assert.rejects(open([A], () => reply(409, body)).setConfig('shop', { A: '1' }), (error) => {
      assert.ok(ClusterError.is(error, 'locked'));
      assert.match(error.message, /^Another change to shop is running\. Try again/);
      return true;
    });
  });

  it('A release that fails names the platform before the image, which may be fine', async () => {
    const failed = open([A], () => reply(500, '<h1>Server Error (500)</h1>')).deploy('shop', { image: 'team/app:2' });

    await assert.rejects(failed, (error) => {
      assert.ok(ClusterError.is(error, 'controllerRefused'));
      assert.match(
        error.message,
        /can't release team\/app:2\. The platform's registry or database may be moving.* the image may be private/,
      );
      return true;
    });
  });

  it('A rollback that fails names the processes of the release before the platform', async () => {
    const failed = open([A], () => reply(500, '<h1>Server Error (500)</h1>')).rollBack('shop', 2);

    await assert.rejects(failed, (error) => {
      assert.ok(ClusterError.is(error, 'controllerRefused'));
      assert.match(error.message, /can't run v2 of shop\. Run Show App Logs.* registry or database may be moving/);
      return true;
    });
  });

  it('The process types of an app are those of the image that its newest release runs', async () => {
    const builds = [
      { uuid: 'b2', sha: 'f00', dockerfile: 'FROM nginx', procfile: {} },
      { uuid: 'b1', sha: 'f00', dockerfile: '', procfile: { web: 'start', worker: 'work' } },
    ];
    const releases = [
      { version: 4, build: 'b1' },
      { version: 3, build: 'b2' },
      { version: 2, build: 'b1' },
      { version: 1, build: null },
    ];
    const controller = open([A], ({ path }) =>
      reply(200, JSON.stringify({ results: path.includes('/builds/') ? builds : releases })),
    );

    assert.deepEqual(await controller.listBuilds('shop'), [
      { types: ['cmd'], releases: [3] },
      { types: ['web', 'worker'], releases: [4, 2] },
    ]);
  });
});
