import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { folderReader } from '../../../src/adapters/folder/folderReader';
import { nameApps } from '../../../src/core/deploy/file/appFile';
import { offerEnvFiles } from '../../../src/core/deploy/file/offeredVariables';
import { parseAppFile } from '../../../src/core/deploy/file/parse';
import { readTables } from '../../../src/core/deploy/file/readTables';
import { NO_APP } from '../../../src/core/deploy/flow/file/readDeclared';
import { warningsOfDraft } from '../../../src/core/deploy/flow/apiCallerQuestions';
import { draftFolder } from '../../../src/planner/plan/draftFolder';
import { describeWriting } from '../../../src/core/deploy/drafts/writeDraft';
import type { Choices } from '../../../src/core/deploy/drafts/planner';

export type Files = Record<string, string>;

export const Dockerfile = 'FROM base\nWORKDIR /app\nCOPY . .\nEXPOSE 8000\nCMD ["serve"]\n';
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

const texts = (notes: readonly { text: string }[]): string => notes.map(({ text }) => text).join('\n');

/** The draft of a folder, as a deploy reads it back. `chosen` has the lines of its file and its Dockerfiles, and `offered` its comments. */
export async function planIn(folder: string, choices: Choices = {}) {
  const draft = await draftFolder(folderReader, folder, choices);
  const file = parseAppFile(draft.text);
  const [app = assert.fail()] = file.apps;
  const lines = draft.text.split('\n').filter((line) => line.startsWith(' '));
  const isOff = (line: string): boolean => line.trimStart().startsWith('//');
  const written = [...draft.dockerfiles.values()];
  const env = file.apps.flatMap((each) => Object.entries(each.env ?? {}));
  const unanswered = draft.questions.map(({ warning = '' }) => ({ text: warning, source: '' }));
  return {
    folder,
    draft,
    file,
    app,
    dockerfile: written[0]?.draft.dockerfile ?? '',
    chosen: [
      ...written.map((each) => describeWriting(each.draft.file, each)),
      ...lines.filter((line) => !isOff(line)),
    ].join('\n'),
    offered: lines.filter(isOff).join('\n'),
    leftOut: texts(draft.leftOut),
    refusals: texts(draft.refusals),
    warnings: texts(draft.warnings),
    forApiCaller: warningsOfDraft({ draft, warnings: [...draft.warnings, ...unanswered] }).join('\n'),
    asked: draft.questions.map(({ title }) => title).join('\n'),
    values: Object.fromEntries(env.filter(([, value]) => typeof value === 'string' || value.generate !== undefined)),
    missing: env.flatMap(([name, value]) => (typeof value === 'object' && value.ask === true ? name : [])),
    paths: Object.keys(app.paths ?? {}),
  };
}

type Made = Awaited<ReturnType<typeof planIn>>;

export const planOf = async (t: TestContext, files: Files, choices?: Choices) =>
  await planIn(await folderOf(t, { Dockerfile, ...files }), choices);

/** Gives this answer to the first question. */
export const answered = ({ folder, draft }: Made, answer: number): Promise<Made> =>
  planIn(folder, { answers: new Map([[draft.questions[0]?.id ?? assert.fail('Nothing is asked.'), answer]]) });

/** What the owner has set on the folder's own app before its first deploy. */
export const having = (...ids: string[]): Choices => ({ own: new Map([['site', new Set(ids)]]) });

/** The values of the file, with those that the deploy offers to send from the last of the .env files. */
export async function withEnv({ folder, file, draft, values, missing }: Made) {
  const secrets = missing.map((name) => ({ name }));
  const receivers = nameApps(file, 'shop').map((declared) => ({ declared, live: NO_APP, secrets, draft: undefined }));
  const offered = (await offerEnvFiles(folderReader, folder, receivers, assert.fail)).at(-1)?.values ?? [];
  const sent = [...draft.apps.flatMap((each) => each.envFileVariables), ...offered.filter(({ withheld }) => !withheld)];
  return { ...values, ...Object.fromEntries(sent.map(({ name, value }) => [name, value])) };
}

/** The SQL that an empty database gets, and the names of those files and of the scripts. */
export async function readInit({ folder, file }: Made) {
  const all = await Promise.all(file.apps.map((app) => readTables(folderReader, folder, file, app)));
  const sql = all.flatMap((tables) => tables?.sql ?? []).filter(({ text }) => text.trim() !== '');
  return { sql, run: [...sql.map((each) => each.file), ...all.flatMap((tables) => tables?.scripts ?? [])] };
}

export const FLASK: Files = { 'app.py': 'from flask import Flask\napp = Flask(__name__)\n' };

/** The plan of a folder without a Dockerfile. */
export const draftPlanOf = async (t: TestContext, files: Files) => await planIn(await folderOf(t, files));
