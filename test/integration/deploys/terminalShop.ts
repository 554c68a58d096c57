/** A deployed app with an open terminal, with which the terminal's tests begin. */
import type { TestContext } from 'node:test';
import { Computer, type Files } from './computer';
import { MemoryCluster } from './memoryCluster';
import { openTerminal } from './terminal';

export const PASSWORD = '4f9a7c21e8b3'.repeat(4);
export const DATABASE_URL = `postgres://app_long_shop:${PASSWORD}@192.0.2.54:5432/app_long_shop`;

export async function shop(t: TestContext, files: Files = {}) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, {
    Dockerfile: 'FROM base\nEXPOSE 80\nCMD ["serve"]\n',
    code: 'one',
    ...files,
  });
  await computer.deployAsApiCaller('shop');
  return { cluster, computer, ...(await openTerminal(cluster)) };
}
