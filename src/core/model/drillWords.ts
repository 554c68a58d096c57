import { canPowerOn, type ProviderName } from './cluster';
import { DRILL_TIMER_MINUTES } from './servers';

export const DRILL_TIMER = `A timer on the node starts its services after ${DRILL_TIMER_MINUTES} minutes at the latest.`;

/** The longer phrases come first. */
const WITHOUT_POWER: readonly (readonly [RegExp, string])[] = [
  [/Run Power on node\./g, DRILL_TIMER],
  [/the provider reported the first node as off/g, 'the services of the first node had stopped'],
  [/choose DNS records at DigitalOcean/g, 'choose a domain with a record for each node'],
  [/ Or get a reserved IP there[^.]*\./g, ''],
  [/powered off and on/g, 'stopped and started'],
  [/Power off /g, 'Stop the services of '],
  [/Powering off /g, 'Stopping the services of '],
  [/Powering on /g, 'Starting the services of '],
  [/powering on /g, 'starting the services of '],
  [/powered off/g, 'stopped'],
  [/powered on/g, 'started'],
  [/(?<=the |>)power-off(?![\w-])/g, 'stop'],
  [/(?<=the |>)power-on(?![\w-])/g, 'start'],
];

/** A text of a drill, in the words of the provider. Where nodes can't be powered on, a drill only stops their services. */
export const inDrillWords = (spec: { readonly provider: ProviderName }, text: string): string =>
  canPowerOn(spec) ? text : WITHOUT_POWER.reduce((changed, [phrase, words]) => changed.replace(phrase, words), text);
