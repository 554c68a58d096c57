/** Two people deploy one app, from the window and with git push. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { answering, askedIn, Computer, textOf } from './computer';
import { MemoryCluster } from './memoryCluster';

const Dockerfile = 'FROM base\nCOPY . .\nEXPOSE 80\nCMD ["serve"]\n';

/** Ann has deployed her first commit from the window, and Bob has a clone of it. Stale pushes are refused. */
async function team(t: TestContext, place = '') {
  const cluster = await MemoryCluster.start(t);
  const ann = new Computer(t, cluster);
  const bob = new Computer(t, cluster);
  const first = ann.commit({ [`${place}Dockerfile`]: Dockerfile, [`${place}code`]: 'first' });
  bob.git('pull', ann.folder);
  await ann.deploy(place, answering('Deploy'));
  const summary = () => cluster.record('shop').releases[0]?.summary;
  return { cluster, ann, bob, first, summary, live: () => cluster.running('shop')?.code };
}

const WAYS = {
  push: (who: Computer) => who.pushCommit('shop', 'HEAD'),
  deploy: (who: Computer) => who.deployAsApiCaller('shop'),
};

for (const [way, release] of Object.entries(WAYS))
  describe(`After a colleague's ${way},`, () => {
    async function overtaken(t: TestContext) {
      const all = await team(t);
      const commit = all.bob.commit({ code: 'bob' });
      await release(all.bob);
      return { ...all, lacks: new RegExp(`does not contain commit ${commit}`) };
    }

    it('the window asks before it builds a clone that lacks the commit', async (t) => {
      const { cluster, ann, live, lacks } = await overtaken(t);
      assert.match(textOf(await ann.deploy(), 'dialog'), lacks);
      assert.equal(cluster.builds, 2);
      await ann.deploy('', answering('Deploy Anyway'));
      assert.equal(live(), 'first');
    });

    it('a program deploys that clone only with "force"', async (t) => {
      const { cluster, ann, live, lacks } = await overtaken(t);
      const error = textOf(await ann.deployAsApiCaller('shop', '', {}), 'error');
      assert.match(error, lacks);
      assert.match(error, /Pull .*"force": true/);
      assert.deepEqual([live(), cluster.builds], ['bob', 2]);
      assert.match(textOf(await ann.deployAsApiCaller('shop', '', { force: true }), 'output'), lacks);
      assert.equal(live(), 'first');
    });

    it(`a push of that clone is ${way === 'push' ? 'refused' : 'warned of'}`, async (t) => {
      const { ann, live, lacks } = await overtaken(t);
      assert.match(textOf(await ann.push('shop'), way === 'push' ? 'error' : 'output'), lacks);
      assert.equal(live(), way === 'push' ? 'bob' : 'first');
    });

    it('the window still asks after a fetch, but not after a pull', async (t) => {
      const { ann, bob, lacks } = await overtaken(t);
      ann.git('fetch', bob.folder);
      assert.match(textOf(await ann.deploy(), 'dialog'), lacks);
      ann.git('pull', bob.folder);
      assert.deepEqual(askedIn(await ann.deploy()), []);
    });

    it('a computer without git asks', async (t) => {
      const { ann, summary } = await overtaken(t);
      ann.core.gitProgram = 'no-such-git';
      assert.match(textOf(await ann.deploy('', answering('Deploy Anyway')), 'dialog'), /can't tell whether/);
      assert.equal(summary(), 'Deploy folder');
    });

    for (const request of ['prepareArchive', 'releasePrepared'])
      it(`which lands just before the window's ${request}, the window releases nothing`, async (t) => {
        const { cluster, ann, bob, live } = await team(t);
        bob.commit({ code: 'bob' });
        cluster.before(request, () => release(bob));
        assert.match(textOf(await ann.deployAsApiCaller('shop'), 'error'), /has had another deploy/);
        assert.equal(live(), 'bob');
      });
  });

describe("A program's deploy after a branch was deployed from a folder, and then squashed,", () => {
  it('is released with a warning, because that commit can no longer be pulled', async (t) => {
    const { ann, bob, live } = await team(t);
    const branch = ann.commit({ code: 'branch' });
    await WAYS.deploy(ann);
    bob.commit({ code: 'squashed' });
    assert.match(textOf(await bob.deployAsApiCaller('shop', '', {})), new RegExp(`does not contain commit ${branch}`));
    assert.equal(live(), 'squashed');
  });
});

describe('A deploy from the window', () => {
  it('names its commit, and its uncommitted changes', async (t) => {
    const { ann, summary } = await team(t);
    // The first deploy has written deis.jsonc.
    const commit = ann.commit();
    await ann.deploy();
    assert.equal(summary(), `Deploy ${commit}`);
    ann.write({ code: 'edited' });
    await ann.deploy();
    assert.equal(summary(), `Deploy ${commit} with uncommitted changes`);
  });

  it("replaces one's own uncommitted changes and amended commit without a question", async (t) => {
    const { ann } = await team(t);
    ann.write({ code: 'edited' });
    await ann.deploy();
    assert.deepEqual(askedIn(await ann.deploy()), []);
    ann.commit({ code: 'amended' }, '--amend');
    assert.deepEqual(askedIn(await ann.deploy()), []);
  });

  it("asks before it replaces a colleague's uncommitted changes, which a push mentions", async (t) => {
    const { ann, bob } = await team(t);
    bob.write({ code: 'hotfix' });
    await bob.deployAsApiCaller('shop');
    assert.match(textOf(await ann.deploy(), 'dialog'), /uncommitted changes from another clone/);
    assert.match(textOf(await ann.push('shop')), /uncommitted changes[^]*Released/);
  });

  it('does not ask about a commit that was rolled back', async (t) => {
    const { ann, bob } = await team(t);
    bob.write({ code: 'bob' });
    await bob.push('shop');
    await ann.rollBack('shop', 1);
    assert.deepEqual(askedIn(await ann.deploy()), []);
  });

  it("does not make a push of only the app's folder stale", async (t) => {
    const { ann } = await team(t, 'shop/');
    assert.match(textOf(await ann.push('shop', 'shop')), /Released/);
  });
});

describe('A push after a fix was deployed from the window, and then amended,', () => {
  it('is released with a warning', async (t) => {
    const { ann, live } = await team(t);
    await ann.push('shop');
    const fix = ann.commit({ code: 'fix' });
    await WAYS.deploy(ann);
    ann.commit({ code: 'amended' }, '--amend');
    assert.match(textOf(await WAYS.push(ann)), new RegExp(`does not contain commit ${fix}[^]*Released`));
    assert.equal(live(), 'amended');
  });

  it('is refused if it also lacks the last pushed commit, and names that one', async (t) => {
    const { ann, bob } = await team(t);
    const pushed = bob.commit({ code: 'pushed' });
    await WAYS.push(bob);
    bob.commit({ code: 'fix' });
    await WAYS.deploy(bob);
    assert.match(textOf(await ann.push('shop'), 'error'), new RegExp(`does not contain commit ${pushed}.* Pull`));
  });
});

describe('A push that another change overtakes', () => {
  /** Runs `work` when the hook has packed its commit for the first time. */
  function oncePacked(work: () => unknown) {
    const due = [work];
    return ({ operation }: { operation: string }) => operation === 'deploy' && due.pop()?.();
  }

  it('is released after an older commit', async (t) => {
    const { ann, bob, live } = await team(t);
    bob.commit({ code: 'older' });
    ann.git('pull', bob.folder);
    ann.commit({ code: 'newer' });
    await ann.pushCommit(
      'shop',
      'HEAD',
      oncePacked(() => WAYS.push(bob)),
    );
    assert.equal(live(), 'newer');
  });

  it('does not replace a newer commit, even if stale pushes are allowed', async (t) => {
    const { cluster, ann, bob, live } = await team(t);
    await cluster.onAgent(() => updateApp('shop', (app) => ({ ...app, settings: {} })));
    bob.commit({ code: 'newer' });
    const shown = await ann.pushCommit(
      'shop',
      'HEAD',
      oncePacked(() => WAYS.push(bob)),
    );
    assert.match(textOf(shown, 'error'), /newer commit \w{7} was released as v2 while this push waited/);
    assert.equal(live(), 'newer');
  });

  it('does not undo a rollback', async (t) => {
    const { ann, bob, live } = await team(t);
    bob.write({ code: 'bob' });
    await bob.push('shop');
    const shown = await bob.pushCommit(
      'shop',
      'HEAD',
      oncePacked(() => ann.rollBack('shop', 1)),
    );
    assert.match(textOf(shown, 'error'), /rolled back while this push waited/);
    assert.equal(live(), 'first');
  });
});
