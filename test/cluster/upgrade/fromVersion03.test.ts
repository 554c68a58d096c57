import { it } from 'node:test';
import { needsRelease, VERSION_0_3 } from './builds';
import { upgradeFrom } from './story';

it('A cluster of version 0.3.0', needsRelease(VERSION_0_3), (story) => upgradeFrom(VERSION_0_3, story));
