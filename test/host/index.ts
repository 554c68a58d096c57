import { Console } from 'node:console';
import * as fs from 'node:fs';
import * as path from 'node:path';
import { Writable } from 'node:stream';
import { format } from 'node:util';
import Mocha from 'mocha';
import { install } from 'source-map-support';
import '../loopbackOnly.mjs';

/** Of one file; see scripts/test/results.mjs. */
interface Result {
  passed: number;
  failed: number;
  skipped: number;
  readonly failures: string[];
  readonly files: readonly string[];
  readonly times: [{ readonly name: string; wall: number }];
}

/** Writes console output to a file, because VS Code does not forward the extension host's stdout. */
function writeTo(output: string): void {
  const write = (text: string): void => fs.appendFileSync(output, text);
  const sink = new Writable({
    write(chunk, _encoding, done) {
      // These tests run without VS Code's native logger, and VS Code reports that for each output channel.
      if (!String(chunk).includes('spdlog.node')) write(String(chunk));
      done();
    },
  });
  globalThis.console = new Console(sink); // its methods cannot be assigned one by one: VS Code pins them
  // mocha remembers the old console.log
  (Mocha.reporters.Base as { consoleLog?: (...args: unknown[]) => void }).consoleLog = (...args) =>
    write(`${format(...args)}\n`);
}

/** Named by `extensionTestsPath`; the same for VS Code in the browser and on the desktop. */
export async function run(): Promise<void> {
  const output = process.env['EXTENSION_TEST_OUTPUT'];
  if (output !== undefined) writeTo(output);
  install({ environment: 'node', handleUncaughtExceptions: false }); // VS Code's own Error.prepareStackTrace defeats --enable-source-maps
  const grep = process.env['TEST_GREP'];
  const mocha = new Mocha({ ui: 'bdd', color: true, timeout: 180_000, ...(grep === undefined ? {} : { grep }) });
  for (const file of fs.readdirSync(__dirname).filter((name) => name.endsWith('.test.js')))
    mocha.addFile(path.join(__dirname, file));
  const results = new Map<string, Result>();
  // An error that no test catches may have no file.
  const resultOf = ({ file }: Mocha.Test): Result => {
    const name = file === undefined ? '' : `test/host/${path.basename(file, '.js')}.ts`;
    const result = results.get(name) ?? {
      passed: 0,
      failed: 0,
      skipped: 0,
      failures: [],
      files: [name],
      times: [{ name, wall: 0 }],
    };
    results.set(name, result);
    return result;
  };
  const failed = await new Promise<number>((resolve) => {
    const runner = mocha.run(resolve);
    // The time since the last test ended includes the hooks that prepared this one.
    let lastEnd = performance.now();
    runner.on('test end', (test) => {
      resultOf(test).times[0].wall += (performance.now() - lastEnd) / 1000;
      lastEnd = performance.now();
    });
    runner.on('pass', (test) => (resultOf(test).passed += 1));
    runner.on('pending', (test) => (resultOf(test).skipped += 1));
    runner.on('fail', (test, error: Error) => {
      resultOf(test).failed += 1;
      resultOf(test).failures.push(`${test.titlePath().join(' › ')}: ${error.stack}`);
    });
  });
  const count = process.env['DEIS_TEST_COUNT'];
  if (count !== undefined) fs.writeFileSync(count, JSON.stringify([...results.values()]));
  if (failed > 0) throw new Error(`${failed} test(s) failed`);
}
