/**
 * Seeded histories of one deis.jsonc that runs under two names, with edits, older branches, and changes in the cluster. They take the
 * same variables as `histories.test.ts`.
 */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { settingsOf } from '../../../src/agent/cluster/appRecord';
import { rollBack } from '../../../src/ui/apps/rollBack';
import { createRandom } from '../../faults/random.mjs';
import { IS_LONG } from '../../form';
import { CLUSTER, CONTEXT, textOf, type Computer, type Shown } from './computer';
import type { MemoryCluster } from './memoryCluster';
import { fileWith, staging } from './staging';

const HISTORIES = Number(process.env['DEIS_HISTORIES'] ?? (IS_LONG ? 12 : 3));
const FIRST_SEED = Number(process.env['DEIS_FIRST_SEED'] ?? 1);
const STEPS = 30;
const NAMES = ['PAY_URL', 'SEND_MAIL', 'CALLBACK'];
const TEXTS = ['one', 'two', '${{site.url}}/three'];
const SECRET = 'TOKEN';
const OWN_COMMAND = 'release: own';

interface Branch {
  readonly env: Readonly<Record<string, string>>;
  /** Undefined: it has no worker. */
  readonly workers: number | undefined;
  readonly generates: boolean;
  readonly migrates: boolean;
}

const siteOf = ({ env, workers, generates, migrates }: Branch): object => ({
  env: { ...env, ...(generates && { [SECRET]: { generate: true } }) },
  ...(migrates && { release: 'migrate' }),
  ...(workers !== undefined && { processes: { worker: { command: 'work', count: workers } } }),
});

const linesOf = ({ env, generates }: Branch) => ({ ...env, ...(generates && { [SECRET]: 'generate' }) });

const filledIn = (env: Branch['env'], app: string): Branch['env'] =>
  Object.fromEntries(
    Object.entries(env).map(([name, text]) => [name, text.replace('${{site.url}}', `http://${app}.example.test`)]),
  );

/** What a user expects of an app. */
interface Expected {
  /** The names that she has set, changed or removed. */
  readonly own: ReadonlySet<string>;
  /** The last text of each line that the app was deployed with, unless its value has left with it. */
  readonly lines: Readonly<Record<string, string>>;
  /** The values of the file that it was last deployed with. */
  readonly env: Branch['env'];
}

class History {
  readonly log: string[] = [];
  readonly #branches: Branch[];
  /** By `APP VERSION`. */
  readonly #expected = new Map<string, Expected>();
  readonly #stopped = new Set<string>();

  constructor(
    private readonly cluster: MemoryCluster,
    private readonly computer: Computer,
    private readonly random: () => number,
    first: Branch,
  ) {
    this.#branches = [first];
    for (const app of ['shop', 'staging']) this.#expect(app, { own: new Set(), lines: linesOf(first), env: first.env });
  }

  async step(): Promise<void> {
    const app = this.#pick(['shop', 'staging', 'staging']);
    const deploy = () => this.#deploy(app);
    const set = () => this.#set(app);
    const others = [
      () => this.#stop(app),
      () => this.#rollBack(app),
      () => this.#setSecret(app),
      () => this.#setCommand(app),
      () => this.#addDomain(app),
    ];
    await this.#pick([deploy, deploy, deploy, deploy, deploy, deploy, set, set, ...others])();
  }

  #pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.random() * items.length)] as T;
  }

  #versionOf(app: string): number {
    return this.cluster.record(app).releases[0]?.version ?? 0;
  }

  #expectedOf(app: string, version = this.#versionOf(app)): Expected {
    return this.#expected.get(`${app} ${version}`) ?? assert.fail(`${app} has no v${version}.`);
  }

  #expect(app: string, expected: Expected): void {
    this.#expected.set(`${app} ${this.#versionOf(app)}`, expected);
  }

  async #set(app: string): Promise<void> {
    const { own, lines, env } = this.#expectedOf(app);
    const name = this.#pick(NAMES);
    const value = this.#pick(['one', 'mine', 'https://sandbox.example/three', null]);
    this.log.push(`Set ${name} of ${app} to ${value}`);
    if ((await this.computer.readConfig(app))[name] === (value ?? undefined)) return;
    await this.computer.setConfig(app, { [name]: value });
    const others = [...own].filter((each) => each !== name);
    this.#expect(app, { lines, env, own: new Set((value ?? undefined) === lines[name] ? others : [...others, name]) });
  }

  async #setSecret(app: string): Promise<void> {
    const expected = this.#expectedOf(app);
    const value = this.#pick(['mine', null, null]);
    this.log.push(`Set ${SECRET} of ${app} to ${value}`);
    if ((await this.computer.readConfig(app))[SECRET] === (value ?? undefined)) return;
    await this.computer.setConfig(app, { [SECRET]: value });
    this.#expect(app, expected);
  }

  #commandOf(app: string): string | undefined {
    return settingsOf(this.cluster.record(app)).commands.find((line) => line.startsWith('release:'));
  }

  async #setCommand(app: string): Promise<void> {
    const expected = this.#expectedOf(app);
    this.log.push(`Set the release command of ${app}`);
    const others = settingsOf(this.cluster.record(app)).commands.filter((line) => line !== this.#commandOf(app));
    await this.computer.core.apps.setSettings(CLUSTER, app, { commands: [...others, OWN_COMMAND] }, CONTEXT);
    this.#expect(app, expected);
  }

  /** As Add Domain and Update Variables do. */
  async #addDomain(app: string): Promise<void> {
    const { apps, plans } = this.computer.core;
    const expected = this.#expectedOf(app);
    const domain = `cafe${this.log.length}.example`;
    await apps.addDomain(CLUSTER, app, domain, CONTEXT);
    const values = (await plans.findNewAddresses(CLUSTER, app, { kind: 'added', domain }, CONTEXT)).get(app);
    this.log.push(`Add ${domain} to ${app}, and update ${JSON.stringify(values)}`);
    if (values !== undefined) await apps.setConfig(CLUSTER, app, values, CONTEXT, { isAddressUpdate: true });
    this.#expect(app, expected);
  }

  async #stop(app: string): Promise<void> {
    if (this.cluster.record(app).scale['worker'] === undefined) return;
    const worker = this.#pick([0, 0, 1]);
    this.log.push(`Scale the worker of ${app} to ${worker}`);
    await this.computer.core.apps.scale(CLUSTER, app, { worker }, CONTEXT);
    this.#stopped[worker === 0 ? 'add' : 'delete'](app);
  }

  async #rollBack(app: string): Promise<void> {
    const earlier = this.cluster.record(app).releases.filter(({ tag }, index) => index > 0 && tag !== undefined);
    if (earlier.length === 0) return;
    const { version } = this.#pick(earlier);
    this.log.push(`Roll ${app} back to v${version}`);
    const hadOwnCommand = this.#commandOf(app) === OWN_COMMAND;
    await this.computer.call(rollBack, { app, release: version, restoreVariables: true });
    if (hadOwnCommand) assert.equal(this.#commandOf(app), OWN_COMMAND);
    this.#expect(app, this.#expectedOf(app, version));
  }

  /** An older branch, or an edit of the newest. */
  #nextBranch(): Branch {
    if (this.random() < 0.4) return this.#pick(this.#branches);
    const { env } = this.#branches.at(-1) ?? assert.fail();
    const name = this.#pick(NAMES);
    const others = Object.entries(env).filter(([each]) => each !== name);
    const line = this.random() < 0.8 ? [[name, this.#pick(TEXTS)] as const] : [];
    const branch = {
      env: Object.fromEntries([...others, ...line]),
      workers: this.#pick([1, 1, 2, undefined]),
      generates: this.random() < 0.6,
      migrates: this.random() < 0.6,
    };
    this.#branches.push(branch);
    return branch;
  }

  async #deploy(app: string): Promise<void> {
    const { computer } = this;
    const branch = this.#nextBranch();
    const { own, lines, env } = this.#expectedOf(app);
    const before = await computer.readConfig(app);
    const command = this.#commandOf(app);
    const isFirstSecret = branch.generates && !(SECRET in lines) && !(SECRET in before);
    // A push can't generate a value.
    const pushes = isFirstSecret ? [] : (['push', 'push'] as const);
    const by = this.#pick([...pushes, 'apiCaller', 'first button', 'Apply and Deploy'] as const);
    const user = ({ kind, choices }: Shown) =>
      kind === 'dialog' ? (choices.find((choice) => choice === by) ?? choices[0]) : undefined;
    computer.write(fileWith(siteOf(branch)));
    const ways = { push: () => computer.push(app), apiCaller: () => computer.deployAsApiCaller(app) };
    const shown = await (by === 'push' || by === 'apiCaller' ? ways[by]() : computer.deployFromRow(app, user));
    this.log.push(`${by}: ${JSON.stringify(branch)} as ${app}, v${this.#versionOf(app)}`, textOf(shown));
    assert.equal(textOf(shown, 'error'), '');

    const agreed = by === 'Apply and Deploy' ? textOf(shown, 'dialog') : '';
    const now = await computer.readConfig(app);
    const filled = filledIn(branch.env, app);
    // A value with a domain that its line does not give stays.
    const leaving = Object.entries(filledIn(env, app)).flatMap(([name, value]) =>
      name in filled || own.has(name) || before[name] !== value ? [] : name,
    );
    for (const name of NAMES) {
      const isKept = own.has(name) && !agreed.includes(name);
      const isEdited = name in filled && branch.env[name] !== lines[name];
      // An unchanged line leaves the value with the domain that it has got since.
      const applies = name in filled && !isKept && (isEdited || own.has(name));
      const stays = !applies && !leaving.includes(name);
      assert.equal(now[name], stays ? before[name] : filled[name], `${name} of ${app} is wrong.`);
      if (isKept && isEdited && now[name] !== filled[name])
        assert.ok(textOf(shown).includes(name), `${name} was not named.`);
    }
    if (isFirstSecret || agreed.includes(`Generate ${SECRET}`)) assert.equal(now[SECRET]?.length, 64);
    else assert.equal(now[SECRET], before[SECRET], `${SECRET} of ${app} has changed.`);
    const ofFile = branch.migrates ? 'release: migrate' : undefined;
    const keepsCommand = command === OWN_COMMAND && !(branch.migrates && agreed.includes('migrate'));
    assert.equal(this.#commandOf(app), keepsCommand ? command : ofFile, `The release command of ${app} is wrong.`);
    if (/Run \d worker/.test(agreed)) this.#stopped.delete(app);
    const workers = this.cluster.record(app).scale['worker'];
    if (branch.workers !== undefined) assert.equal(workers === 0, this.#stopped.has(app), `${workers} workers run.`);
    this.#expect(app, {
      own: new Set([...own].filter((name) => !(name in filled) || now[name] !== filled[name])),
      lines: Object.fromEntries(
        Object.entries({ ...lines, ...linesOf(branch) }).filter(([name]) => !leaving.includes(name)),
      ),
      env: branch.env,
    });
  }
}

const onPosix = { skip: process.platform === 'win32' && 'needs a POSIX system' };

describe('A history of one file under two names replaces nothing of the user without her answer', onPosix, () => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES; seed++)
    it(`with seed ${seed}`, async (t) => {
      const first = { env: { PAY_URL: 'one' }, workers: 1, generates: seed % 3 !== 0, migrates: true };
      const { cluster, computer } = await staging(t, siteOf(first));
      await computer.deployAsApiCaller('shop');
      const history = new History(cluster, computer, createRandom(seed), first);
      for (let step = 0; step < STEPS; step++)
        await history.step().catch((error: Error) => assert.fail(`${error.message}\n${history.log.join('\n')}`));
    });
});
