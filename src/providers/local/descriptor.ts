import type { ProviderDescriptor } from '../../core/model/machines/descriptor';

export const local: ProviderDescriptor = {
  title: 'This computer',
  providerKind: 'containers',
  facts: ['createsMachines', 'powerOn', 'split'],
  words: { machine: 'container', vendor: 'Docker' },
};
