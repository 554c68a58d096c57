import { listPorts } from '../model/network';
import { DRILL_TIMER_MINUTES, UNDO_COMMAND } from '../model/machines/servers';
import type { ServerCheck } from '../ports/servers';
import {
  bullets,
  describeDomain,
  renderFaultTolerance,
  renderObstacles,
  renderSteps,
  type PlanFacts,
} from './planDocument';

const LEAVING = `**Remove Node** and **Destroy Cluster** undo these changes. They do not delete any server or any of your files. Without the extension, run \`${UNDO_COMMAND}\` on the server.`;

const join = (parts: readonly string[]): string => `${parts.filter((part) => part !== '').join('\n\n')}\n`;

const renderChanges = ({ changes }: ServerCheck): string =>
  changes.length === 0 ? '' : `## Changes\n\n${bullets(changes)}\n\nSSH, its keys and the host name stay as they are.`;

/** The plan of a cluster on servers of the user. */
export const renderServersPlan = (facts: PlanFacts, checked: ServerCheck): string =>
  join([
    `# Create a cluster on ${facts.spec.instances} servers`,
    'Nothing has been changed yet. The extension does not create any servers, so there is no extra cost.',
    `> ${facts.texts.caveat}`,
    renderObstacles(facts.obstacles),
    `## Servers\n\n${checked.table}\n\nDomain: ${describeDomain(facts.spec)}.`,
    renderChanges(checked),
    renderFaultTolerance(facts),
    renderSteps(facts.steps),
    '## After the setup',
    bullets([
      ...facts.texts.afterwards,
      `Your vendor's firewall must allow ${listPorts(facts.ports)}.`,
      `The extension can't power a server on. A fault drill stops the services of a node, and a timer on it starts them again after ${DRILL_TIMER_MINUTES} minutes at the latest.`,
      'You can cancel the setup at any time. Run Resume Setup to continue.',
      LEAVING,
    ]),
  ]);

/** The plan of a server for Add or Replace Node. The command adds a heading and an introduction. */
export const renderNewServerPlan = (checked: ServerCheck): string =>
  join([
    renderObstacles(checked.obstacles),
    checked.table,
    renderChanges(checked),
    'The host firewalls of the other nodes will admit it.',
    LEAVING,
  ]);
