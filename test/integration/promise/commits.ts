/** Pushes to an app that refuses stale ones, as Add Git Remote leaves it. */
import assert from 'node:assert/strict';
import { answering, type Computer } from '../deploys/computer';
import { APP } from './projects';
import type { Case, Trial } from './trial';

const Dockerfile = 'FROM base\nCOPY . .\nEXPOSE 80\nCMD ["serve"]\n';

/** The first commit was deployed and pushed. `prepare` ends with the commit that is pushed next. */
const pushAfter = (name: string, prepare: (computer: Computer) => Promise<void>): Case => ({
  name: `commits/${name}`,
  async play(trial: Trial) {
    const { memory } = trial.cluster;
    const computer = trial.cluster.addComputer();
    computer.commit({ Dockerfile, code: 'first' });
    await computer.deployAsApiCaller(APP);
    await computer.pushCommit(APP, 'HEAD');
    await prepare(computer);
    const lookAtCode = () => ({ [`${APP} code`]: memory.running(APP)?.code ?? '' });
    await trial.step('push', () => computer.pushCommit(APP, 'HEAD'), lookAtCode);
  },
});

async function deployFix(computer: Computer): Promise<void> {
  computer.commit({ code: 'fix' });
  await computer.deployFromRow(APP, answering('Deploy'));
  assert.equal(computer.cluster.running(APP)?.code, 'fix');
}

export const COMMITS: readonly Case[] = [
  pushAfter('on-top-of-a-deployed-commit', async (computer) => {
    await deployFix(computer);
    computer.commit({ code: 'next' });
  }),
  pushAfter('amended-after-a-deploy', async (computer) => {
    await deployFix(computer);
    computer.commit({ code: 'amended' }, '--amend');
  }),
  pushAfter('without-the-last-pushed-commit', async (computer) => {
    computer.commit({ code: 'pushed' });
    await computer.pushCommit(APP, 'HEAD');
    computer.commit({ code: 'amended' }, '--amend');
  }),
  pushAfter('without-the-last-pushed-commit-after-a-deploy', async (computer) => {
    computer.commit({ code: 'pushed' });
    await computer.pushCommit(APP, 'HEAD');
    await deployFix(computer);
    computer.git('reset', '--hard', 'HEAD~2');
    computer.commit({ code: 'other' });
  }),
];
