import { setTimeout as sleep } from 'node:timers/promises';
import { visit } from '../apps/apps';

/** Visits ten times a second until `work` has ended, and counts each answer. */
export async function answersDuring(address: string, work: () => Promise<unknown>): Promise<Map<string, number>> {
  const answers = new Map<string, number>();
  let hasEnded = false;
  const visiting = (async () => {
    for (; !hasEnded; await sleep(100)) {
      const answer = await visit(address).catch(String);
      answers.set(answer, (answers.get(answer) ?? 0) + 1);
    }
  })();
  await work().finally(() => (hasEnded = true));
  await visiting;
  return answers;
}
