import assert from 'node:assert/strict';
import { request } from 'node:http';
import { after, before, describe, it } from 'node:test';
import { removeFolder } from '../../../test/integration/removeFolder';
import { SUITE_LIMIT } from '../../../test/suiteLimit';
import { memberUserData } from '../truth/userData';
import { startNodes, type Nodes } from './nodes';
import { skipWithoutPackage } from './programs';
import { temporaryFolder, until, type Answer, type Practice } from './support';

const API = 'http://$(etcdctl get /deis/controller/host):8000/v1';

describe('an app on this computer', { skip: skipWithoutPackage('ssh'), ...SUITE_LIMIT }, () => {
  const folder = temporaryFolder();
  let practice: Practice;
  let nodes: Nodes;
  const start = async (): Promise<void> => {
    ({ practice, nodes } = await startNodes(folder));
  };
  before(start);
  after(async () => {
    await practice.kill();
    await removeFolder(folder);
  });

  /** As a browser asks for `http://shop.localhost:PORT/`. */
  const visit = async (): Promise<Answer> => {
    const port = await nodes.port('alone', 80);
    return await new Promise((resolve) => {
      const headers = { host: `shop.localhost:${port}`, accept: 'text/html' };
      request({ host: '127.0.0.1', port, headers }, (incoming) => {
        let text = '';
        incoming.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
        incoming.on('end', () => resolve({ status: incoming.statusCode ?? 0, headers: {}, text, json: undefined }));
      })
        // After a restart nothing listens until the router runs again.
        .once('error', (error) => resolve({ status: 0, headers: {}, text: error.message, json: undefined }))
        .end();
    });
  };
  const visible = (): Promise<Answer> => until(visit, ({ status }) => status === 200);

  it('An app answers a browser, also after the practice cloud was killed and started again', async () => {
    const { text: discovery } = await practice.call('GET', '/new?size=1');
    await nodes.create(['alone'], { dropletSize: '4gb', userData: memberUserData(discovery) });
    await nodes.until('alone', 'etcdctl cluster-health', /cluster is healthy/);
    const shell = async (command: string): Promise<string> => {
      const { code, stdout, stderr } = await nodes.run('alone', command);
      assert.equal(code, 0, `${command}: ${stdout}${stderr}`);
      return stdout;
    };
    await shell('curl -sSL http://deis.io/deisctl/install.sh | sudo sh -s 1.13.4');
    await shell('deisctl config platform set domain=deis.example.com');
    await shell('deisctl install platform --router-mesh-size=1 && deisctl start platform');
    await nodes.until('alone', `curl -s -o /dev/null -w '%{http_code}' ${API}/`, /^401$/);
    await shell(`curl -sf -d username=ann -d password=secret -d email=ann@example.com ${API}/auth/register/`);
    const login = await shell(`curl -sf -d username=ann -d password=secret ${API}/auth/login/`);
    const { token } = JSON.parse(login) as { token: string };
    const post = (path: string, data: string): Promise<string> =>
      shell(`curl -sf -H 'Authorization: token ${token}' -d ${data} ${API}${path}`);
    await post('/apps/', 'id=shop');
    await post('/apps/shop/builds/', 'image=deis/example-go');

    const page = await visible();
    await practice.kill('SIGKILL');
    await start();
    const again = await visible();

    for (const { text } of [page, again]) assert.match(text, /<h1>shop<\/h1>.*<dd>cmd\.1<\/dd>.*<dd>alone<\/dd>/s);
    // The controller starts later than the app.
    await nodes.until(
      'alone',
      `curl -s -H 'Authorization: token ${token}' ${API}/apps/shop/containers/`,
      /"state":"up"/,
    );
  });
});
