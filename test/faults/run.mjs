/** All kinds of breakage, one after the other, several at once. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { CREATE_IP, findEffects, listCells, runCell } from './cells.mjs';
import { runKill } from './kills.mjs';
import { saveStates } from './operations.mjs';
import { PAIRS, runRace } from './races.mjs';
import { createRandom, seedOf } from './random.mjs';
import { describeTable } from './table.mjs';

const FULL = { kills: 200, races: 100, replies: 10_000 };
const SHORT = { kills: 1, races: 1, replies: 300, cells: 1 };
/**
 * The short form skips the clean runs that find all effects of replace and destroy: each has this one.
 */
const SHORT_EFFECTS = {
  destroy: { calls: [{ kind: 'DELETE /v2/droplets/*', hasBody: false }], steps: [], tookMs: 1_500 },
  replace: { calls: [{ kind: 'POST /v2/droplets', hasBody: true }], steps: [] },
};
/** In each short run: they could leave a reserved IP behind. The first is its only create, which takes longest. */
const SHORT_CELLS = [
  { operation: 'create', effect: CREATE_IP, failure: 'reply lost' },
  { operation: 'destroy', effect: 'DELETE /v2/reserved_ips/*', failure: 'quota' },
].map((cell) => ({ ...cell, apiCalls: [{ kind: cell.effect }] }));

export async function run({ short, only, seed, lanes, table }) {
  const started = performance.now();
  const amount = short ? SHORT : FULL;
  const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-faults-states-'));
  try {
    const needsStates = only.length === 0 || only.some((text) => !text.startsWith('malformed'));
    const [results, jobs] = await Promise.all([
      runMalformed(amount.replies, { only, seed }),
      needsStates ? prepare({ folder, short, amount, only, seed }) : [],
    ]);
    if (jobs.length > 0) console.log(`${jobs.length} runs, ${lanes} at once`);
    results.push(...(await runAll(jobs, lanes)));
    const tookS = Math.round((performance.now() - started) / 1000);
    const failures = results
      .filter(({ problem }) => problem !== undefined)
      .map(({ group, name, problem }) => `${group}: ${name}: ${problem}`);
    const failed = failures.length;
    if (table !== undefined) writeFileSync(table, describeTable(results, { seed, tookS, only }));
    console.log(`\n${results.length - failed} passed, ${failed} failed in ${tookS} s, seed ${seed}`);
    return { passed: results.length - failed, failed, failures };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const isWanted = (name, only) => only.length === 0 || only.some((text) => name.includes(text));

async function findAllEffects(saved) {
  const [replace, destroy] = await Promise.all([findEffects('replace', saved), findEffects('destroy', saved)]);
  return { replace, destroy };
}

async function prepare({ folder, short, amount, only, seed }) {
  const keyFile = path.join(folder, 'owner');
  execFileSync('ssh-keygen', ['-q', '-t', 'rsa', '-b', '2048', '-N', '', '-f', keyFile]);
  const publicKey = readFileSync(`${keyFile}.pub`, 'utf8').trim();
  console.log('Saving the states to start from …');
  const saved = await saveStates(folder, publicKey);
  const random = (name) => createRandom(seedOf(`${seed} ${name}`));
  const jobs = [];
  const add = (group, name, work) => {
    if (isWanted(`${group}: ${name}`, only)) jobs.push({ group, name, work: () => work(random(name)) });
  };
  const { replace, destroy } = short ? SHORT_EFFECTS : await findAllEffects(saved);
  const found = Object.entries({
    destroy,
    create: { ...saved.createEffects, ...(short ? { calls: [], steps: [] } : {}) },
    replace,
  });
  for (const [operation, effects] of found) {
    const cells = listCells(operation, effects);
    const fixed = SHORT_CELLS.filter((cell) => cell.operation === operation);
    for (const cell of short ? [...sample(cells, amount.cells, random(operation)), ...fixed] : cells) {
      add(operation, `${cell.effect} / ${cell.failure}`, (numbers) => runCell(cell, saved, numbers));
    }
  }
  for (let i = 0; i < amount.kills; i++) {
    const [operation, { tookMs }] = found[i % found.length];
    const name = `${operation} ${Math.floor(i / found.length) + 1}`;
    add('killed', name, (numbers) => runKill({ operation, tookMs }, saved, numbers));
  }
  for (let i = 0; i < amount.races; i++) {
    const pair = PAIRS[i % PAIRS.length];
    add('two windows', `${pair.name} ${Math.floor(i / PAIRS.length) + 1}`, (numbers) => runRace(pair, saved, numbers));
  }
  return jobs;
}

const sample = (all, count, random) =>
  all
    .map((item) => ({ item, place: random() }))
    .sort((a, b) => a.place - b.place)
    .slice(0, count)
    .map(({ item }) => item);

async function runAll(jobs, lanes) {
  const waiting = [...jobs];
  const results = [];
  await Promise.all(
    Array.from({ length: lanes }, async () => {
      for (let job = waiting.shift(); job !== undefined; job = waiting.shift()) {
        const started = performance.now();
        const problem = await job.work().then(
          () => undefined,
          (error) => (error instanceof Error ? error.message : String(error)),
        );
        results.push({ group: job.group, name: job.name, problem });
        const tookS = Math.round((performance.now() - started) / 1000);
        console.log(
          `${problem === undefined ? 'ok    ' : 'FAILED'} ${job.group}: ${job.name} (${tookS} s)${problem === undefined ? '' : `\n       ${problem}`}`,
        );
      }
    }),
  );
  return results;
}

/** One result for each source. An error that nobody caught counts as well. */
async function runMalformed(count, { only, seed }) {
  const { openSources, askMalformed } = await import('../../dist/test/faults/malformed.mjs');
  const { sources, close } = await openSources();
  const uncaught = [];
  const note = (error) => uncaught.push(String(error));
  process.on('uncaughtException', note).on('unhandledRejection', note);
  const results = [];
  for (const source of new Set(sources.map((each) => each.source))) {
    const name = `replies of ${source}`;
    if (!isWanted(`malformed: ${name}`, only)) continue;
    const own = sources.filter((each) => each.source === source);
    const random = createRandom(seedOf(`${seed} ${source}`));
    let problem;
    let asked = 0;
    for (; asked < count / 4 && problem === undefined; asked++) {
      problem = await askMalformed(own[asked % own.length], random).then(
        () => uncaught[0],
        (error) => error.message,
      );
    }
    results.push({ group: 'malformed', name, problem, count: asked });
    console.log(
      `${problem === undefined ? 'ok    ' : 'FAILED'} malformed: ${asked} ${name}${problem === undefined ? '' : `\n       ${problem}`}`,
    );
  }
  process.off('uncaughtException', note).off('unhandledRejection', note);
  await close();
  return results;
}
