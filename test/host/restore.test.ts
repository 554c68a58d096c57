import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { Bucket } from '../../src/core/model/data/backups';
import { ClusterError } from '../../src/core/model/errors';
import type { Approver, Refusal } from '../../src/core/model/gate';
import type { KeptData, RestoreReview } from '../../src/core/model/data/restore';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import type { Services } from '../../src/ui/calls/services';
import { restoreDatabase } from '../../src/ui/restore/restoreDatabase';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { appTarget, readCall } from '../../src/ui/target';
import { DEIS } from '../software';
import { answerBoxes, choosing } from './window';

const PLACE = { url: 'https://s3.example.com/data', accessKeyId: 'id', secretAccessKey: 'secret' };
const cluster = {
  id: 'live-aaaaa',
  name: 'live',
  provider: 'digitalocean',
  state: 'healthy',
  units: [],
  steps: [],
  nodes: [],
  database: { backups: { url: PLACE.url } },
  software: { ...DEIS, hasDatabases: true },
} as unknown as ClusterSnapshot;
const LOADED = 'deis_loaded_3';
const exact = (rows: number) => ({ rows, accuracy: 'exact' }) as const;
const KEPT = [2, 1].map((keptAt): KeptData => ({
  id: `deis_replaced_${keptAt}`,
  app: 'shop',
  kind: 'replaced',
  keptAt,
  bytes: 2 ** 30,
}));
const REVIEW: RestoreReview = {
  before: { tables: 3_000, ...exact(300_000) },
  after: { tables: 0, ...exact(0) },
  tables: Array.from({ length: 3_000 }, (_, index) => ({ name: `t${index}`, change: 'gone', before: exact(100) })),
  changes: { gone: 3_000 },
  missing: [],
  notes: [],
  basis: 'v1',
};

const REFUSALS: Refusal[] = [
  { code: 'workRuns', app: 'shop', text: 'shop-mail has workers.', facts: [{ name: 'shop-mail', key: 'work' }] },
  { code: 'rowSecurity', app: 'shop', text: 'users loses its policy.', facts: [{ name: 'users', key: 'rows' }] },
];

describe('Restore Database', () => {
  let done: unknown[];
  let state: { review: RestoreReview; isFull: boolean; switches: boolean[]; document: string };
  const stubs: { restore(): void }[] = [];
  function stub<T extends { restore(): void }>(made: T): T {
    stubs.unshift(made);
    return made;
  }
  beforeEach(() => {
    done = [];
    state = { review: REVIEW, isFull: false, switches: [], document: '' };
  });
  afterEach(() => stubs.splice(0).forEach((each) => each.restore()));

  /** As the client does with what the gate finds. */
  async function passGate({ approver }: { approver: Approver }): Promise<void> {
    const { lifted, keys } = approver.consent;
    const refusals = (state.review.refusals ?? []).filter(
      ({ code, facts }) => !lifted.includes(code) && !facts.every(({ key }) => keys.includes(key)),
    );
    await approver.decide({ refusals, warnings: [] }, false);
  }

  const core = {
    async ask(_id: string, _ability: string, name: string, input: { id?: string; ids?: string[] }, context: never) {
      if (name === 'finishRestore') await passGate(context);
      if (name === 'reviewRestore') return state.review;
      if (name === 'listKeptData') return { kept: KEPT };
      done.push([name, input.id ?? input.ids]);
      state.isFull = false;
      return { isSwitched: state.switches.shift() ?? true };
    },
    backups: {
      suggestPassphrase: async () => 'new',
      async list(_id: string, _context: unknown, bucket?: Bucket) {
        if (bucket?.passphrase !== undefined && bucket.passphrase !== 'old')
          throw new ClusterError('Wrong.', { code: 'wrongPassphrase' });
        return ['staging-bbbbb', cluster.id].map((id) => ({ id, app: 'shop', cluster: id, takenAt: 0, bytes: 1 }));
      },
      loadRestore: async (_id: string, _app: string, { source }: { source: object }) =>
        state.isFull ? { lackingBytes: 2 ** 29, kept: KEPT } : (done.push(source), { id: LOADED }),
      async restore(_id: string, _app: string, source: object, context: never, choices?: object) {
        await passGate(context);
        done.push([source, choices]);
        return [];
      },
    },
    snapshots: () => [cluster],
    onDidChange: () => ({ dispose: () => undefined }),
  };
  const show = async (_title: string, markdown: string, ask?: () => unknown) => ((state.document = markdown), ask?.());
  const services = {
    operator: new LazyOperator(
      async () => core as unknown as Operator,
      async () => true,
    ),
    documents: { show, showWhile: show },
  } as unknown as Services;
  const run = (argument: unknown = appTarget(cluster, { name: 'shop' })) =>
    restoreDatabase(services, readCall(argument));

  it("asks for another cluster's passphrase until it fits, flags its backups, and names both clusters", async () => {
    const { lists } = stub(choosing('Another', 'other cluster'));
    const { shown } = stub(answerBoxes(...Object.values(PLACE).map((text) => ` ${text} `), 'wrong', 'old ', 'Restore'));
    await run();
    assert.match(lists[1]?.join('\n') ?? '', /^shop .*\n\$\(warning\) shop .* other cluster staging-bbbbb$/);
    assert.match(
      shown.at(-2)?.text ?? '',
      /of shop on live with the backup of shop on the other cluster staging-bbbbb/,
    );
    assert.deepEqual(done, [
      { kind: 'backup', id: 'staging-bbbbb', bucket: { ...PLACE, passphrase: 'old' } },
      ['finishRestore', LOADED],
    ]);
  });

  it('says in a few lines that thousands of tables would go, and Cancel deletes only what was loaded', async () => {
    stub(choosing('From a Backup', 'shop', 'Undo', 'shop'));
    const { shown } = stub(answerBoxes());
    await run();
    await run();
    const text = shown[0]?.text ?? '';
    assert.match(text, /Now: 3000 tables, 300,000 rows\n.*will be empty[^]*t0: 100 rows → no table[^]*and 2994 more/);
    assert.ok(text.split('\n').length < 20);
    assert.deepEqual(done.slice(1), [['deleteKeptData', [LOADED]]]);
  });

  it('offers Decide Later in its first question, which keeps what was loaded', async () => {
    stub(choosing('From a Backup', 'shop'));
    const { shown } = stub(answerBoxes('Decide Later'));
    await run();
    assert.ok(shown[0]?.buttons.includes('Decide Later'));
    assert.match(shown[1]?.text ?? '', /is kept for 24 hours/);
    assert.deepEqual(done.slice(1), []);
  });

  it('lists what is missing as plain text, and asks again after a release', async () => {
    state.review = { ...REVIEW, missing: ['The index x failed.\r![a](https://example.com/a.png)\n# b'] };
    state.switches = [false];
    stub(choosing('From a Backup', 'shop', 'Restore Without Them'));
    const { shown } = stub(answerBoxes('Show Details', 'Restore Without Them'));
    await run();
    assert.match(shown[0]?.text ?? '', /some things could not be restored:\n.*The index x failed/);
    assert.match(shown[1]?.text ?? '', /released or restored meanwhile/);
    assert.match(state.document, /\r {4}!\[a.*\n {4}# b[^]*t2999/);
    assert.equal(done.length, 3);
  });

  it('names the SQL files that the data lacks, before and after the switch', async () => {
    state.review = { ...REVIEW, lackingSql: ['002_phone.sql', '003_mail.sql'] };
    stub(choosing('From a Backup', 'shop'));
    const { shown } = stub(answerBoxes('Restore'));
    await run();
    assert.equal(shown.filter(({ text }) => /lacks the changes of 002_phone.sql, 003_mail.sql/.test(text)).length, 2);
  });

  it('deletes kept data for room only after the user has chosen and confirmed it', async () => {
    state.isFull = true;
    const { showQuickPick } = vscode.window;
    const choose = (items: unknown[], { canPickMany }: vscode.QuickPickOptions) =>
      canPickMany ? [items[0]] : items[0];
    Object.assign(vscode.window, { showQuickPick: async (...args: Parameters<typeof choose>) => choose(...args) });
    stub({ restore: () => Object.assign(vscode.window, { showQuickPick }) });
    const { shown } = stub(answerBoxes(undefined, 'Delete', 'Restore'));
    await run();
    assert.equal(done.length, 0);
    await run();
    assert.match(shown[0]?.text ?? '', /delete 1 kept database on live[^]*shop · in use until .* 1 GB/);
    assert.deepEqual(done[0], ['deleteKeptData', ['deis_replaced_2']]);
    assert.deepEqual(done[2], ['finishRestore', LOADED]);
  });

  it("names running work and lost row level security in its one dialog, which is the user's consent", async () => {
    state.review = { ...REVIEW, refusals: REFUSALS };
    stub(choosing('From a Backup', 'shop'));
    const { shown } = stub(answerBoxes('Restore'));
    await run();
    assert.match(shown[0]?.text ?? '', /shop-mail has workers\.\n\nusers loses its policy\./);
    assert.deepEqual(done.at(-1), ['finishRestore', LOADED]);
  });

  it('refuses an API caller for each of those until it passes the option that it is told', async () => {
    state.review = { ...REVIEW, refusals: REFUSALS };
    const backup = { cluster: cluster.id, app: 'shop', backup: 'abc', confirmed: true };
    await assert.rejects(run(backup), /"keepRunning": true.*"ignoreRowSecurity": true/);
    await assert.rejects(run({ ...backup, keepRunning: true }), /^(?!.*workers).*"ignoreRowSecurity": true/);
    assert.deepEqual(done, []);
    await run({ ...backup, keepRunning: true, ignoreRowSecurity: true });
    assert.equal(done.length, 1);
  });

  it('gives a program only what it has asked for', async () => {
    const undo = { cluster: cluster.id, app: 'shop', undo: true, confirmed: true };
    const backup = { ...undo, undo: false, backup: 'abc' };
    await assert.rejects(run({ ...undo, confirmed: undefined }), /"confirmed": true/);
    await assert.rejects(run({ ...backup, undo: true }), /exactly one/);
    await assert.rejects(run({ ...undo, deleteKept: [LOADED] }), /deletes nothing/);
    await assert.rejects(run({ ...backup, allowMissing: 'yes' }), /true or false/);
    assert.deepEqual(await run(undo), { notes: [] });
    await run({ ...undo, undo: 'deis_replaced_1' });
    await run({ ...backup, allowMissing: true, deleteKept: [LOADED] });
    const defaults = { allowMissing: false, deleteKept: [] };
    assert.deepEqual(done, [
      [{ kind: 'undo' }, defaults],
      [{ kind: 'undo', id: 'deis_replaced_1' }, defaults],
      [
        { kind: 'backup', id: 'abc', bucket: undefined },
        { allowMissing: true, deleteKept: [LOADED] },
      ],
    ]);
  });
});
