import { writeSync } from 'node:fs';
import { parentPort, workerData as seconds } from 'node:worker_threads';

let timer;
parentPort.on('message', (subject) => {
  clearTimeout(timer);
  timer = setTimeout(() => {
    // The console would wait for the main thread.
    writeSync(2, `${subject} did not end within ${seconds} seconds.\n`);
    process.kill(process.pid, 'SIGKILL');
  }, seconds * 1000);
});
