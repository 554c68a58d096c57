#!/usr/bin/env node
/** `npm run release` runs this after the release list, because `npm version` refuses a checkout with changes. */
import { commitRecord } from './passed.mjs';

commitRecord();
