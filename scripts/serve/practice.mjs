#!/usr/bin/env node
/** Builds the practice cloud and runs it with the arguments given: `npm run practice -- --port 8400 --token T`. */
import '../shared/dependencies.mjs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../shared/root.mjs';

const { buildPractice } = await import('../build/build.mjs');
await buildPractice();
await import(pathToFileURL(path.join(ROOT, 'dist', 'practice', 'main.mjs')).href);
