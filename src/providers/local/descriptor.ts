import type { ProviderDescriptor } from '../../core/model/providers/descriptor';

export const local: ProviderDescriptor = {
  title: 'This computer',
  providerKind: 'containers',
  facts: ['createsMachines', 'powerOn', 'split'],
  words: { machine: 'container', vendor: 'Docker' },
};
