/** A wildcard and the owner's certificate, from the terminal and from the extension. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { makeAuthority } from '../../certificates';
import { createRepository } from '../git/userGit';
import { eventually } from '../rig/eventually';
import { context } from '../rig/window';
import { aliasAt } from '../terminal/shell';
import { app, NAME, type Site } from './site';

const WILDCARD = '*.customers.test';
const CUSTOMER = 'ann.customers.test';

export async function testOwnCertificate(t: TestContext, site: Site): Promise<void> {
  const { cluster, pebble, nodes, node, ask, askSecurely, issued } = site;
  const { operator, id } = cluster;
  const { signal } = context;
  const { key, addRemote } = await createRepository(cluster, app);
  const { knownHosts } = await addRemote();
  await operator.git.setRight(id, key.fingerprint, true, signal);
  await operator.git.ownKeys.addKnownHosts(knownHosts.map((line) => line.replace(/^\S+/, `[${node.address}]:2222`)));
  async function deis(line: string, input = ''): Promise<string> {
    const { stdout, stderr } = await aliasAt(node.address).start([line.replace(/^\S+/, `$& -a ${app}`)], input).ended;
    t.diagnostic(`${line}\n${stderr}${stdout}`);
    return stderr + stdout;
  }
  const { root, issue, issuer, bundleFor } = makeAuthority();
  const toCustomer = { servername: CUSTOMER, headers: { host: CUSTOMER }, ca: root.certificate };

  await issued(NAME);
  assert.match(await deis(`domains:add ${WILDCARD}`), /needs a certificate of your own/);
  t.after(() => operator.apps.removeDomain(id, app, WILDCARD, context));
  for (const router of nodes) assert.equal((await ask(router, { headers: { host: CUSTOMER } })).answer, '200 http');

  const alone = issue([WILDCARD]);
  assert.match(await deis('certs:add', alone.certificate + alone.key + root.certificate), /lacks .*"Test Issuer"/);
  assert.match(await deis('certs:add', bundleFor([WILDCARD], { rsaBits: 512 })), /Browsers accept only/);
  const first = issue([WILDCARD, NAME], { days: [-1, 20], rsaBits: 2_048 });
  const reversed = first.key + root.certificate + issuer.certificate + first.certificate;
  const start = performance.now();
  assert.match(await deis('certs:add', reversed), /Installed the certificate/);
  t.diagnostic(`certs:add took ${Math.round(performance.now() - start)} ms.`);
  for (const router of nodes) {
    assert.equal((await askSecurely(router, toCustomer)).answer, '200 https');
    assert.equal((await askSecurely(router, { ca: root.certificate })).answer, '200 https');
  }
  const redirect = `308 https://${CUSTOMER}/`;
  await eventually(async () => assert.equal((await ask(node, { headers: { host: CUSTOMER } })).answer, redirect));
  assert.match(await deis('info'), /Your certificate expires on[^]*\*\.customers\.test +your own, until/);

  // sudo logs this command, which must not match itself.
  const line = first.key.split('\n')[3]?.replace(/./, '[$&]') ?? assert.fail();
  const search = `journalctl --no-pager | grep -c '${line}'; find /run/deis /var/lib/deis -path '*/certificates/*' -perm /077`;
  assert.equal(await cluster.onNode(node.name, 'sudo', 'sh', '-c', search), '0');

  // No visitor is turned away while the certificates change.
  const ca = [root.certificate, String(pebble.root)];
  let isChanging = true;
  const visits = (async () => {
    const answers = new Set<string>();
    while (isChanging) answers.add(await askSecurely(node, { ca }).then(({ answer }) => answer, String));
    return [...answers];
  })();
  try {
    await operator.apps.https.addCertificate(id, app, bundleFor([WILDCARD, NAME]), context);
    assert.doesNotMatch(await deis('info'), /Your certificate expires/);
    assert.match(await deis('certs:remove'), /no certificate for \*\.customers\.test[^]*Removed your certificate/);
  } finally {
    isChanging = false;
  }
  assert.deepEqual(await visits, ['200 https']);
  for (const router of nodes) assert.equal((await askSecurely(router)).answer, '200 https');
  await assert.rejects(askSecurely(node, toCustomer));
  assert.equal(await cluster.onNode(node.name, 'sudo', 'docker', 'config', 'ls', '-q', '-f', 'name=deis.tls'), '');
}
