import { it } from 'node:test';
import { LAST_RELEASE, needsRelease } from './builds';
import { servicesOf } from './services';
import { upgradeFrom } from './story';

it(`A cluster of the last release, ${LAST_RELEASE}`, needsRelease(LAST_RELEASE), (story) =>
  upgradeFrom(LAST_RELEASE, story, servicesOf(LAST_RELEASE)),
);
