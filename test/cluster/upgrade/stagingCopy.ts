/** A shop with its owner's certificate, a staging copy of it, and a key that reaches only the copy. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import type { DeployQuestions } from '../../../src/core/deploy/flow/shared/caller';
import { makeAuthority } from '../../certificates';
import { runPlan } from '../deploy/firstDeploy';
import { createRepository, remoteAt } from '../git/userGit';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { context, type OpenCluster } from '../rig/window';
import { aliasAt } from '../terminal/shell';

export const ORIGINAL = 'shop';
export const COPY = 'staging';
/** A cluster with the domain localhost refuses the owner's certificates. */
const DOMAIN = 'apps.test';
const REFUSAL = /This key is limited to staging, so it can't reach shop\./;

const APP_FILE = JSON.stringify({
  apps: { site: { processes: { web: { count: 1 }, worker: { command: 'exec sleep 9999', count: 1 } } } },
});

/** `old` runs the code of the release. Gives the checks for after the update. */
export async function setUpStagingCopy(old: OpenCluster) {
  const { operator, id } = old;
  const nodes = await nodesOf(id);
  const [first = assert.fail()] = nodes;
  const { folder, key, git, commit, commitFiles, addRemote } = await createRepository(old, ORIGINAL);
  await commitFiles({ 'deis.jsonc': APP_FILE });
  await commit('first');

  const deployAs = (app: string, answers: Partial<DeployQuestions> = {}) =>
    runPlan(old, app, folder, (_, work) => work({ ...context, write: () => undefined }), answers);
  let password = '';
  await deployAs(ORIGINAL);
  await deployAs(COPY, {
    staging: {
      usualAppOf: () => ORIGINAL,
      appElsewhere: () => undefined,
      offer: async () => true,
      showPassword: (_, shown) => (password = shown),
    },
  });
  await addRemote();
  await operator.git.setRight(id, key.fingerprint, true, context.signal);

  await operator.platformConfig.change(id, { domain: DOMAIN }, context);
  const { root, bundleFor } = makeAuthority();
  const added = await aliasAt(first.address).start([`certs:add -a ${ORIGINAL}`], bundleFor([`${ORIGINAL}.${DOMAIN}`]))
    .ended;
  assert.equal(added.code, 0, added.stderr);
  await operator.git.setRight(id, key.fingerprint, true, context.signal, [COPY]);

  /** The different answers of the routers. Each has the status, and the page or the address of a redirect. */
  async function visitAll(app: string, options: https.RequestOptions = {}): Promise<string[]> {
    const name = `${app}.${DOMAIN}`;
    const answers = nodes.map(async ({ address }) => {
      const request = (options.protocol === 'https:' ? https : http).get({
        host: address,
        servername: name,
        headers: { host: name },
        ca: root.certificate,
        agent: false,
        signal: AbortSignal.timeout(10_000),
        ...options,
      });
      const [reply] = (await once(request, 'response')) as [IncomingMessage];
      const page = await text(reply);
      return `${reply.statusCode} ${reply.headers.location ?? (reply.statusCode === 200 ? page : '')}`.trim();
    });
    return [...new Set(await Promise.all(answers))];
  }

  async function assertCopyIsProtected(cluster: OpenCluster, page = 'first'): Promise<void> {
    assert.deepEqual(await visitAll(COPY), ['401']);
    assert.deepEqual(await visitAll(COPY, { auth: `ann:${password}` }), [`200 ${page}`]);
    const list = ['docker', 'ps', '--filter=name=_worker', '--format={{.Label "deis.app"}}'];
    const workers = await Promise.all(nodes.map(({ name }) => cluster.onNode(name, ...list)));
    assert.deepEqual(workers.filter(Boolean), [ORIGINAL]);
  }

  async function assertCertificateIsServed(): Promise<void> {
    assert.deepEqual(await visitAll(ORIGINAL, { protocol: 'https:' }), ['200 first']);
    assert.deepEqual(await visitAll(ORIGINAL), [`308 https://${ORIGINAL}.${DOMAIN}/`]);
  }

  async function assertKeyIsLimited(): Promise<void> {
    for (const { address } of nodes) assert.match((await aliasAt(address)('info', '-a', ORIGINAL)).stderr, REFUSAL);
    assert.match(await git('push', remoteAt(first, ORIGINAL), 'main'), REFUSAL);
    const { stdout, stderr, code } = await aliasAt(first.address)('apps', '--json');
    assert.equal(code, 0, stderr);
    assert.deepEqual(
      (JSON.parse(stdout) as { name: string }[]).map(({ name }) => name),
      [COPY],
    );
  }

  /** A new release must not open the copy, or start its worker. */
  async function assertCopyIsPushed(cluster: OpenCluster): Promise<void> {
    await commit('pushed');
    assert.match(await git('push', remoteAt(first, COPY), 'main'), /Released v\d+ of staging[^]*exit 0$/);
    await eventually(() => assertCopyIsProtected(cluster, 'pushed'), 30_000);
  }

  // The redirect to HTTPS begins a few seconds after the certificate.
  await eventually(assertCertificateIsServed, 60_000);
  await assertCopyIsProtected(old);
  await assertKeyIsLimited();
  return { assertCopyIsProtected, assertCertificateIsServed, assertKeyIsLimited, assertCopyIsPushed };
}
