import type { Framework } from './framework';
import { lacksStart } from './outputs';

export const qwikCity: Framework = {
  sign: '@builder.io/qwik-city',
  node: {
    output: () => lacksStart('a Qwik City app'),
  },
};
