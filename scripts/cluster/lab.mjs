#!/usr/bin/env node
/**
 * The rig of test/cluster, kept for development:
 *   lab.mjs start [NEED…] runs it until Ctrl+C or `lab.mjs stop`, with the images for these needs of a stage
 *   lab.mjs run COMMAND…  runs a program in it, such as `docker ps` or `npm run test:cluster`. A `.ts` file is bundled first.
 */
import '../shared/dependencies.mjs';
import fs from 'node:fs';
import path from 'node:path';
import { CACHE } from '../base/cache.mjs';
import { isRunning } from '../base/leftovers.mjs';
import { runToEnd } from '../shared/child.mjs';
import { ROOT } from '../shared/root.mjs';

const { enter, withRig } = await import('./rig.mjs');
const [verb, ...command] = process.argv.slice(2);

/** In the folder of its run, so that it goes with it. */
const FILE = 'lab.json';
const running = (fs.existsSync(CACHE) ? fs.readdirSync(CACHE) : [])
  .filter((name) => isRunning(name) && fs.existsSync(path.join(CACHE, name, FILE)))
  .map((name) => JSON.parse(fs.readFileSync(path.join(CACHE, name, FILE), 'utf8')))
  .at(0);

if (verb === 'start' && running === undefined) {
  const needs = command.length > 0 ? command : undefined;
  await withRig(async (rig) => {
    fs.writeFileSync(path.join(rig.stage.folder, FILE), JSON.stringify({ ...rig, owner: process.pid }));
    console.log('The lab runs.');
    await new Promise((resolve) => ['SIGINT', 'SIGTERM', 'SIGHUP'].forEach((signal) => process.on(signal, resolve)));
  }, needs);
} else if (verb === 'start') {
  console.log('The lab runs already.');
} else if (verb === 'stop') {
  if (running !== undefined) process.kill(running.owner);
} else if (verb === 'run' && running !== undefined && command.length > 0) {
  if (command[0].endsWith('.ts')) {
    const bundle = path.join(ROOT, 'dist', 'test', 'lab', `${path.basename(command[0], '.ts')}.mjs`);
    await (await import('../build/build.mjs')).buildModule(path.resolve(command[0]), bundle);
    command.splice(0, 1, process.execPath, '--enable-source-maps', bundle);
  }
  const [program, ...args] = [...enter(running), ...command];
  process.exitCode = (await runToEnd(program, args)) ?? 1;
} else {
  console.error('Usage: lab.mjs start [NEED…], and while that runs: lab.mjs run COMMAND…, lab.mjs stop');
  process.exitCode = 2;
}
