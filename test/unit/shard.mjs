/** The first import of a bundle with several test files. */
import { describe } from 'node:test';
import { startWatchdog } from './watchdog.mjs';

/** The bundle calls this when all its files are loaded. */
export let startTests;

// A file with a top-level await would otherwise let a test fake the clock while later files are loading.
const loaded = new Promise((resolve) => (startTests = resolve));
describe('Loading the test files', () => loaded);
startWatchdog();
