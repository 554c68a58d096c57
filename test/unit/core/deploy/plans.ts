import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { folderReader } from '../../../../src/adapters/folder/folderReader';
import { makePlan } from '../../../../src/core/deploy/guess/plan/makePlan';
import { readFacts } from '../../../../src/core/deploy/guess/plan/readFacts';
import {
  chosenLines,
  describeForProgram,
  openQuestions,
  type ExistingApp,
  type Situation,
} from '../../../../src/core/deploy/guess/plan/plan';
import { DEFAULT_SETTINGS } from '../../../../src/core/model/appSettings';

export type Files = Record<string, string>;

export const Dockerfile = 'FROM base\nWORKDIR /app\nCOPY . .\nEXPOSE 8000\nCMD ["serve"]\n';
export const BARE: ExistingApp = {
  isReleased: false,
  hasDatabase: false,
  hasRedis: false,
  hasFolder: false,
  configNames: [],
  settings: DEFAULT_SETTINGS,
};
export const dependencies = (...names: string[]): Files => ({
  'package.json': JSON.stringify({ dependencies: Object.fromEntries(names.map((name) => [name, '1'])) }),
});
export const compose = (...services: string[]): Files => ({
  'compose.yaml': `services:\n  ${services.join('\n  ')}\n`,
});

/** Beside the folder is a file that no plan may read. */
export async function folderOf(t: TestContext, files: Files): Promise<string> {
  const home = await mkdtemp(path.join(os.tmpdir(), 'deis-plan-'));
  t.after(() => rmSync(home, { recursive: true }));
  const all = { '../outside/values': 'LEAKED=1', '../outside/Dockerfile': Dockerfile, ...files };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(path.dirname(path.join(home, 'shop', name)), { recursive: true });
    writeFileSync(path.join(home, 'shop', name), text);
  }
  return path.join(home, 'shop');
}

export async function planIn(folder: string, situation: Partial<Situation> = {}) {
  const plan = makePlan(await readFacts(folderReader, folder), { app: 'shop', existing: new Map(), ...situation });
  const texts = (notes: readonly { text: string }[]): string => notes.map(({ text }) => text).join('\n');
  return {
    plan,
    chosen: texts(plan.lines.filter(({ isChosen }) => isChosen)),
    offered: texts(plan.lines.filter(({ isChosen }) => !isChosen)),
    leftOut: texts(plan.leftOut),
    refusals: texts(plan.refusals),
    warnings: texts(plan.warnings),
    asked: openQuestions(plan)
      .map(({ question }) => question.title)
      .join('\n'),
    values: Object.fromEntries(chosenLines(plan, 'values', 'envFile').flatMap(({ values }) => [...values])),
    missing: describeForProgram(plan).missing,
  };
}
export const planOf = async (t: TestContext, files: Files, situation?: Partial<Situation>) =>
  await planIn(await folderOf(t, { Dockerfile, ...files }), situation);

export const WITH_ENV = { edits: new Map([['/own', { isChosen: true }]]) };

export const FLASK: Files = { 'app.py': 'from flask import Flask\napp = Flask(__name__)\n' };

/** The plan of a folder without a Dockerfile, with the one that it would write. */
export async function draftPlanOf(t: TestContext, files: Files) {
  const made = await planIn(await folderOf(t, files));
  const draft = chosenLines(made.plan, 'dockerfile')[0]?.drafts[0];
  return { ...made, dockerfile: draft?.dockerfile ?? '' };
}
