import { it } from 'node:test';
import { needsRelease, VERSION_0_4 } from './builds';
import { servicesOf } from './services';
import { upgradeFrom } from './story';

it('A cluster of version 0.4.0', needsRelease(VERSION_0_4), (story) =>
  upgradeFrom(VERSION_0_4, story, servicesOf(VERSION_0_4)),
);
