import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { DnsReport } from '../../src/core/dns/checkDns';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import type { Services } from '../../src/ui/calls/services';
import { readArguments } from '../../src/ui/arguments';
import { askForDomain, type DomainQuestion } from '../../src/ui/setup/askForDomain';
import { dnsCommands } from '../../src/ui/dns/commands';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { Target, type Call } from '../../src/ui/target';
import { answerBoxes } from './window';
import { partOf } from './partOf';

type Dns = DomainQuestion['dns'];

const info = { title: 'Create Cheap Cluster', step: 5, totalSteps: 6 };

/** Answers each quick pick by the beginning of a label. */
function answerLists(...answers: string[]): { readonly shown: string[][]; restore(): void } {
  const { createQuickPick } = vscode.window;
  const shown: string[][] = [];
  const fake = (): Partial<vscode.QuickPick<vscode.QuickPickItem>> => {
    const accepted = new vscode.EventEmitter<void>();
    const hidden = new vscode.EventEmitter<void>();
    const box: Partial<vscode.QuickPick<vscode.QuickPickItem>> = {
      items: [],
      onDidAccept: accepted.event,
      onDidHide: hidden.event,
      onDidTriggerButton: new vscode.EventEmitter<vscode.QuickInputButton>().event,
      show: () => {
        const items = box.items ?? [];
        shown.push(items.map(({ label, detail = '' }) => `${label} ${detail}`.trim()));
        const answer = answers.shift();
        const chosen =
          answer === ENTER
            ? (box.activeItems ?? [])
            : items.filter(({ label }) => answer !== undefined && label.includes(answer));
        Object.assign(box, { selectedItems: chosen });
        setImmediate(() => (chosen.length === 0 ? hidden : accepted).fire());
      },
      dispose: () => undefined,
    };
    return box;
  };
  Object.assign(vscode.window, { createQuickPick: fake });
  return { shown, restore: () => void Object.assign(vscode.window, { createQuickPick }) };
}

/** An answer that takes the item with the focus. */
const ENTER = '\n';

describe('The question for the domain', () => {
  const taken = 'www.example.com';
  const dns: Partial<Dns> = {
    listZones: () => Promise.resolve(['example.com', 'example.org']),
    suggestDomain: (_, zone) => Promise.resolve(`apps.${zone}`),
    problemOf: (_, { domain }) => Promise.resolve(domain === taken ? `${taken} is taken.` : undefined),
  };
  const question: DomainQuestion = { provider: 'practice', dns: dns as Dns, before: {} };

  it('The question for the domain offers sslip.io, records at DigitalOcean and own DNS, and says which one is not fault tolerant', async () => {
    const lists = answerLists('Automatic');
    try {
      assert.deepEqual(await askForDomain(question, info), { value: {} });
      const [automatic = '', digitalOcean = '', own = ''] = lists.shown[0] ?? [];
      assert.match(automatic, /sslip\.io.*one node: not fault tolerant/);
      assert.match(digitalOcean, /DNS records at DigitalOcean.*every node with a router/);
      assert.match(own, /Use your own domain.*You create the DNS records/);
    } finally {
      lists.restore();
    }
  });

  it('The question for the domain has a Back button in each further question, also if it is the first step', async () => {
    const lists = answerLists('Use your own domain');
    const boxes = answerBoxes();
    const { createInputBox } = vscode.window;
    let box: vscode.InputBox | undefined;
    Object.assign(vscode.window, { createInputBox: () => (box = createInputBox()) });
    try {
      await askForDomain(question, { ...info, step: 1 });
      assert.deepEqual(box?.buttons, [vscode.QuickInputButtons.Back]);
    } finally {
      boxes.restore();
      lists.restore();
    }
  });

  it('The question for the domain refuses a taken name and one outside of the chosen domain, and asks again', async () => {
    const lists = answerLists('DNS records at DigitalOcean', ENTER);
    const boxes = answerBoxes(taken, 'apps.example.org', 'paas.example.com');
    const { createInputBox } = vscode.window;
    const { event: onDidTriggerButton } = new vscode.EventEmitter<vscode.QuickInputButton>();
    Object.assign(vscode.window, { createInputBox: () => Object.assign(createInputBox(), { onDidTriggerButton }) });
    try {
      const answer = await askForDomain(question, info);
      assert.deepEqual(answer, { value: { domain: 'paas.example.com', dnsZone: 'example.com' } });
      assert.deepEqual(lists.shown[1], ['example.com', 'example.org']);
      assert.match(boxes.shown[1]?.complaints?.[0] ?? '', /must be example\.com or end in \.example\.com/);
    } finally {
      boxes.restore();
      lists.restore();
    }
  });
});

describe('The DNS commands', () => {
  const report: DnsReport = {
    state: 'failed',
    message: 'deis.example.com does not exist in DNS.',
    domain: 'example.com',
    names: [],
    servers: [],
    localUrl: 'http://deis.localhost:8080',
  };
  const node = { name: 'deis-1', instanceId: 1, state: 'ready', vote: 'leader', publicAddress: '203.0.113.1' } as const;
  const cluster = { id: 'deis-aaaaa', name: 'deis-aaaaa', nodes: [node] } as unknown as ClusterSnapshot;
  const dns: Partial<Dns> = {
    check: () => Promise.resolve(report),
    choiceOf: () => ({ kind: 'own' }),
    hosts: () => Promise.resolve('203.0.113.1 deis.example.com\n'),
  };
  const operator: Partial<Operator> = {
    dns: dns as Dns,
    snapshots: () => [cluster],
    onDidChange: () => ({ dispose: () => undefined }),
    account: partOf<Operator['account']>({ unknownClusters: () => [] }),
  };
  const services = {
    operator: new LazyOperator(
      () => Promise.resolve(operator as Operator),
      () => Promise.resolve(true),
    ),
  } as unknown as Services;
  const run = async (id: string, call: Call): Promise<unknown> => await dnsCommands[id]?.(services, call);
  const byUser = (): Call => ({ by: 'user', target: new Target('deis-aaaaa') });

  it('Check DNS shows what is wrong, with the commands that help', async () => {
    const boxes = answerBoxes(undefined);
    try {
      await run('deis.dns.check', byUser());
      const [shown] = boxes.shown;
      assert.deepEqual(shown?.buttons, ['Open in Browser', 'Copy DNS Records']);
      assert.match(shown.text, /does not exist in DNS\. .* use \[http:\/\/deis\.localhost:8080/);
    } finally {
      boxes.restore();
    }
  });

  it('Copy Hosts File Entries copies the lines and says where the file is on each system', async () => {
    const boxes = answerBoxes(undefined);
    try {
      await run('deis.dns.copyHosts', byUser());
      assert.equal(await vscode.env.clipboard.readText(), '203.0.113.1 deis.example.com\n');
      assert.match(boxes.shown[0]?.text ?? '', /Windows.*drivers\\etc\\hosts.*macOS and Linux to \/etc\/hosts/);
    } finally {
      boxes.restore();
    }
  });

  it('A program gets the result of the check, and an unknown argument is refused', async () => {
    const args = { cluster: 'deis-aaaaa' };
    assert.equal(await run('deis.dns.check', { by: 'apiCaller', args: readArguments(args) }), report);
    const call: Call = { by: 'apiCaller', args: readArguments({ ...args, domain: 'x' }) };
    await assert.rejects(run('deis.dns.check', call), /Unknown argument domain/);
  });
});
