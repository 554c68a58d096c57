#!/usr/bin/env node
/** nextAgent.mjs FOLDER: builds today's agent with the next version number, as FOLDER/agent.cjs. */
import { readFile } from 'node:fs/promises';
import { buildAgent } from '../build/build.mjs';

const raiseVersion = {
  name: 'raise-version',
  setup(build) {
    build.onLoad({ filter: /src\/protocol\/versions\.ts$/ }, async ({ path }) => ({
      contents: (await readFile(path, 'utf8')).replace(/(?<=const VERSION = )\d+/, (version) => Number(version) + 1),
      loader: 'ts',
    }));
  },
};

await buildAgent(process.argv[2], [raiseVersion]);
