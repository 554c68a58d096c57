import { DRILL_TIMER_MINUTES } from './servers';
import { type ProviderName, canPowerOn } from './providers';

export const DRILL_TIMER = `A timer on the node starts its services after ${DRILL_TIMER_MINUTES} minutes at the latest.`;

const POWER_OFF = {
  /** As in "before the power-off". */
  stop: 'power-off',
  start: 'power-on',
  /** As in "deis-2 is powered off". */
  stopped: 'powered off',
  started: 'powered on',
  /** These three are followed by the names of nodes. */
  stopNodes: 'Power off',
  stoppingNodes: 'Powering off',
  startingNodes: 'Powering on',
  /** The moment from which the times of a report count. */
  beginning: 'the provider reported the first node as off',
  /** For a node that the drill could not bring back. */
  advice: 'Run Power on node.',
};

/** The words for what a fault drill does to the nodes of a provider. */
export type OutageWords = Readonly<typeof POWER_OFF>;

const STOP_SERVICES: OutageWords = {
  stop: 'stop',
  start: 'start',
  stopped: 'stopped',
  started: 'started',
  stopNodes: 'Stop the services of',
  stoppingNodes: 'Stopping the services of',
  startingNodes: 'Starting the services of',
  beginning: 'the services of the first node had stopped',
  advice: DRILL_TIMER,
};

/** If the provider can't power nodes on, a drill only stops their services. */
export const outageWords = (spec: { readonly provider: ProviderName }): OutageWords =>
  canPowerOn(spec) ? POWER_OFF : STOP_SERVICES;
