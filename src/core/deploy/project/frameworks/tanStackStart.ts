import type { Framework } from './framework';
import { lacksStart } from './outputs';

export const tanStackStart: Framework = {
  sign: '@tanstack/react-start',
  node: {
    output: () => lacksStart('a TanStack Start app'),
  },
};
