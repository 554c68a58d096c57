import { describeSoftware } from '../src/core/watch/describe';
import { createDeisPlatform } from '../src/platforms/deis/platform';

/** `software` of a snapshot that a test writes by hand. */
export const DEIS = describeSoftware(createDeisPlatform());
