import type { ProviderDescriptor } from '../../core/model/machines/descriptor';
import { digitalOcean } from '../digitalocean/descriptor';

const { words, defaultSize, billing, dns, calls } = digitalOcean;

/** Simulates DigitalOcean with the catalogue that the settings name, by default that of 2016. */
export const practice: ProviderDescriptor = {
  title: 'Practice cloud',
  providerKind: 'simulation',
  facts: [
    'disposable',
    'account',
    'createsMachines',
    'powerOn',
    'split',
    'ownKernel',
    'needsDns',
    'scaledTime',
    'startsOnDemand',
  ],
  words,
  defaultSize,
  billing,
  calls,
  dns: { ...dns, sampleZone: 'practice.example' },
};

/** Always has today's catalogue. It runs in a separate process, so that both can be used at once. */
export const practiceToday: ProviderDescriptor = { ...practice, title: "Practice cloud, today's catalogue" };
