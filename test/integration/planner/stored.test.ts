/**
 * Each test project has its whole Dockerfile and deis.jsonc in a file NAME.stored beside it, so that every change shows as a diff. To renew them:
 *   DEIS_RENEW=1 npm run test:integration -- planner/stored
 */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import { folderReader } from '../../../src/adapters/folder/folderReader';
import { findProblem, parseDockerfile } from '../../../src/core/deploy/dockerfile/parse';
import { readPorts } from '../../../src/core/deploy/dockerfile/exposedPorts';
import type { Note } from '../../../src/core/deploy/project/frameworks/framework';
import { draftFolder } from '../../../src/planner/plan/draftFolder';
import { folderOf, type Files } from './plans';
import type { NewFiles } from '../../../src/core/deploy/drafts/writeDraft';

const FIXTURES = 'test/fixtures';
/** Each folder in these is a project that other tests deploy. */
const OF_FOLDERS = ['frameworks', 'plans', 'programs', 'real'].map((name) => path.join(FIXTURES, name));
/** Each file NAME.txt below it is a small project, in which a line `-- PATH --` begins a file. */
const OF_TEXTS = path.join(FIXTURES, 'projects');

function parseProject(text: string): Files {
  const [, ...parts] = text.split(/^-- (.+) --\n/m);
  return Object.fromEntries(parts.flatMap((name, index) => (index % 2 === 0 ? [[name, parts[index + 1] ?? '']] : [])));
}

function showDraft({ kind, source, dockerfile, dockerignore, letIn, notes, warnings }: NewFiles): string[] {
  assert.equal(findProblem(parseDockerfile(dockerfile)), undefined);
  assert.notEqual(readPorts(dockerfile).port, undefined, 'no platform has to ask for the port');
  return [
    `== Dockerfile for ${kind}, from ${source}\n${dockerfile}`,
    `== Its notes\n${[...notes, ...warnings, ...letIn.map((name) => `The folder's .dockerignore lets ${name} in.`)].join('\n')}\n`,
    ...(dockerignore === undefined ? [] : [`== .dockerignore\n${dockerignore}`]),
  ];
}

async function show(folder: string): Promise<string> {
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [`== ${title}\n${lines.map((line) => `${line}\n`).join('')}`];
  const showNotes = (title: string, notes: readonly Note[]): string[] =>
    section(
      title,
      notes.map(({ text, source }) => `${text} (${source})`),
    );

  const {
    text,
    dockerfiles,
    questions,
    options = [],
    leftOut,
    refusals,
    warnings,
  } = await draftFolder(folderReader, folder);
  return [
    ...[...dockerfiles.values()].flatMap(({ draft }) => showDraft(draft)),
    `== deis.jsonc\n${text}`,
    ...section(
      'Choices of folders',
      options.map((names) => names.join(' with ')),
    ),
    ...section(
      'Questions',
      questions.flatMap(({ title, answers }) => [
        title,
        ...answers.map(({ label, detail }) => `  ${label}: ${detail}`),
      ]),
    ),
    ...showNotes('Left out', leftOut),
    ...showNotes("What won't work", refusals),
    ...showNotes("What won't work, but does not stop a program", warnings),
  ].join('\n');
}

function compare(project: string, now: string): void {
  const file = `${project}.stored`;
  if (process.env['DEIS_RENEW'] === '1') writeFileSync(file, now);
  assert.equal(now, existsSync(file) ? readFileSync(file, 'utf8') : `${file} is missing.`);
}

describe('The stored Dockerfile and plan', () => {
  for (const group of OF_FOLDERS.filter((folder) => existsSync(folder)))
    for (const { name } of readdirSync(group, { withFileTypes: true }).filter((entry) => entry.isDirectory())) {
      const project = path.join(group, name);
      it(project, async () => compare(project, await show(path.resolve(project))));
    }

  it("the tutorial's guestbook", async () =>
    compare(path.join(FIXTURES, 'guestbook'), await show(path.resolve('media/guestbook'))));

  const texts = readdirSync(OF_TEXTS, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.txt'));
  for (const file of texts.map((name) => path.join(OF_TEXTS, name)))
    it(file, async (t) => {
      const files = parseProject(readFileSync(file, 'utf8'));
      compare(file.slice(0, -'.txt'.length), await show(await folderOf(t, files)));
    });
});
