import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { AdminOperations } from '../../src/core/admin/adminOperations';
import type { SecuritySeen } from '../../src/core/admin/securityWatch';
import type { Exposure } from '../../src/core/model/cluster/exposure';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import { addUser, offerLogin } from '../../src/ui/admin/addUser';
import { changeRegistration } from '../../src/ui/admin/changeRegistration';
import { logIn } from '../../src/ui/admin/logIn';
import { copyPassword } from '../../src/ui/admin/copyPassword';
import { openPorts } from '../../src/ui/admin/openPorts';
import { readArguments } from '../../src/ui/arguments';
import type { Services } from '../../src/ui/calls/services';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { Target } from '../../src/ui/target';
import { securityRow } from '../../src/ui/tree/securityRows';
import { DEIS } from '../software';
import { answerBoxes } from './window';

const PROTECTED: Exposure = { bare: [], opened: [], publicPorts: [22, 80, 443, 2222] };
const SEEN: SecuritySeen = {
  admin: 'admin',
  isLoginValid: true,
  userCount: 2,
  registration: 'admin_only',
  changedHostKeys: [],
  seenAt: Date.now(),
  isOutdated: false,
};

const cluster: ClusterSnapshot = {
  id: 'deis-aaaaa',
  name: 'deis',
  provider: 'digitalocean',
  state: 'healthy',
  summary: '3 of 3 etcd members are up; 1 may fail',
  nodes: [1, 2, 3].map((n) => ({ name: `deis-${n}`, instanceId: n, state: 'ready', vote: 'follower' })),
  units: [],
  missingUnits: [],
  software: DEIS,
  platform: { state: 'complete', missing: [], stopped: [] },
  steps: [],
  cost: { hourly: 0.0372, monthly: 25, sinceCreation: 1 },
  exposure: PROTECTED,
};

/** The operator with only what the Security section and its commands use. */
function fakeOperator(admin: Partial<AdminOperations>): Operator {
  const operator: Partial<Operator> = {
    admin: { seen: () => SEEN, ...admin } as AdminOperations,
    dns: { choiceOf: () => undefined } as Partial<Operator['dns']> as Operator['dns'],
    keys: { keysOf: () => undefined } as Partial<Operator['keys']> as Operator['keys'],
    snapshots: () => [cluster],
    onDidChange: () => ({ dispose: () => undefined }),
  };
  return operator as Operator;
}

describe('The Security section', () => {
  const rows = (seen: SecuritySeen | undefined, changes: Partial<ClusterSnapshot> = {}): Record<string, string> => {
    const section = securityRow({ ...cluster, ...changes }, fakeOperator({ seen: () => seen }));
    const all = section === undefined ? [] : [section, ...section.children()];
    return Object.fromEntries(
      all.map(({ facts }) => [facts.label, [facts.description, facts.command?.title].filter(Boolean).join(' → ')]),
    );
  };

  it('a protected cluster has no problems', () => {
    assert.deepEqual(rows(SEEN), {
      Security: 'no problems',
      'Cloud firewall': 'protects all nodes',
      'Open ports': '22, 80, 443, 2222',
      Administrator: 'admin · 2 users',
      Registration: 'administrators only → Change Registration',
      'Host keys': 'verified on 3 of 3 nodes',
    });
  });

  it('each problem is counted and has a remedy', () => {
    const etcd = { program: 'etcd', ports: [2379], isPlatform: false };
    const exposure = { bare: ['deis-2'], opened: [{ firewall: 'mine', services: [etcd] }], publicPorts: [22] };
    const seen = { ...SEEN, isLoginValid: false, registration: 'enabled', changedHostKeys: ['deis-3'] };

    assert.deepEqual(rows(seen, { exposure }), {
      Security: '5 problems',
      'Cloud firewall': 'missing on deis-2 → Repair Cluster',
      'Open ports': 'etcd 2379 should be closed → Open Control Panel',
      Administrator: 'login of "admin" rejected → Log In as Administrator',
      Registration: 'anyone can register → Change Registration',
      'Host keys': 'changed on deis-3 → Replace Node',
    });
  });

  it('without an answer from the platform the last known state is shown with its age', () => {
    const old = rows({ ...SEEN, isOutdated: true, seenAt: Date.now() - 5 * 60_000 });

    assert.equal(old['Registration'], 'administrators only · seen 5 min ago → Change Registration');
    assert.equal(rows(undefined)['Administrator'], 'not checked yet');
  });

  it('closed router ports are no problem and can be opened from their row', () => {
    const closed = rows(SEEN, { exposure: { ...PROTECTED, publicPorts: [22] } });

    assert.deepEqual(
      [closed['Security'], closed['Open ports']],
      ['no problems', '22 · closed for apps → Open Router Ports'],
    );
  });
});

describe('Commands for the administrator', () => {
  const password = 'correct horse battery staple';
  const done: unknown[] = [];
  const operator = fakeOperator({
    readAccount: () => Promise.resolve({ username: 'admin', password }),
    logIn: (_id, login) => Promise.resolve(void done.push(login)),
    addUser: (_id, user) => {
      done.push(user);
      const address = 'http://deis.example.com';
      return Promise.resolve({ username: user.username, password, address, command: `deis login ${address}` });
    },
  });
  const services = {
    operator: new LazyOperator(
      () => Promise.resolve(operator),
      () => Promise.resolve(true),
    ),
  } as Services; // Only what these commands use.
  const user = (): { by: 'user'; target: Target } => ({ by: 'user', target: new Target(cluster.id) });
  let boxes: ReturnType<typeof answerBoxes> | undefined;
  afterEach(() => {
    boxes?.restore();
    done.length = 0;
  });

  it('Copy Admin Password names the user and never shows the password', async () => {
    boxes = answerBoxes();

    await copyPassword(services, user());

    assert.equal(await vscode.env.clipboard.readText(), password);
    assert.match(boxes.shown[0]?.text ?? '', /the password of "admin"/);
    assert.ok(boxes.shown.every(({ text }) => !text.includes(password)));
  });

  it('Log In as Administrator refuses names that the controller can not have', async () => {
    boxes = answerBoxes('ann smith', 'x'.repeat(31), 'ann', '', 'secret');

    await logIn(services, user());

    assert.deepEqual(done, [{ username: 'ann', password: 'secret' }]);
    assert.equal(boxes.shown[0]?.complaints?.length, 2);
  });

  it('The login of a new user is offered in a dialog, because a notification with the only copy could close unseen', async () => {
    const { showInformationMessage } = vscode.window;
    const isModal: unknown[] = [];
    const answer = (_text: string, options: vscode.MessageOptions, button: string): Promise<string> => {
      isModal.push(options.modal);
      return Promise.resolve(button);
    };
    Object.assign(vscode.window, { showInformationMessage: answer });
    try {
      await offerLogin('deis', { username: 'ann', password });
    } finally {
      Object.assign(vscode.window, { showInformationMessage });
    }

    assert.deepEqual(isModal, [true]);
    assert.equal(await vscode.env.clipboard.readText(), `Username: ann\nPassword: ${password}`);
  });

  it('Commands that would wait for the Deis controller are refused while the platform is stopped', async () => {
    const stopped = { ...cluster, platform: { state: 'stopped', missing: [], stopped: [] } } as const;
    const halted = { ...operator, snapshots: () => [stopped], refresh: () => Promise.resolve() };
    const lazy = new LazyOperator(
      () => Promise.resolve(halted),
      () => Promise.resolve(true),
    );
    for (const command of [openPorts, changeRegistration, logIn, addUser]) {
      await assert.rejects(
        async () => await command({ ...services, operator: lazy }, user()),
        /The platform of deis is stopped\. Run Start Platform/,
      );
    }
  });

  it('Add User asks nothing when a program calls it, and resolves with the login', async () => {
    const args = readArguments({ cluster: cluster.id, username: 'ann', email: 'ann@example.com' });

    const invitation = await addUser(services, { by: 'apiCaller', args });

    assert.deepEqual(done, [{ username: 'ann', email: 'ann@example.com' }]);
    assert.equal((invitation as { password: string }).password, password);
  });
});
