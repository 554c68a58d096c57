import { describeLogin, type ServerLogin } from '../model/machines/serverLogin';
import { nodeNamed } from '../ssh/nodes';
import { inScope, type Run, type Step } from '../ports/step';
import { hostFirewallStep } from './hostFirewall';
import { tellLeft, undoServer } from './leave';
import { setupSteps } from './setupSteps';
import { serverNodes } from './withServer';

/** The input and output of Replace, Add and Remove Node on the user's own servers. */
export interface ServerChange {
  readonly server?: ServerLogin | undefined;
  readonly onLeft?: (note: string) => void;
}

/** The server of an interrupted change may have failed for good, so the change begins again with another. */
export function isOtherServer(run: Run, server: ServerLogin | undefined): boolean {
  const earlier = run.journal.data.nodeChange?.arriving?.login;
  const identify = (login: ServerLogin): string => [describeLogin(login), ...login.hostKeys].join();
  return server !== undefined && earlier !== undefined && identify(server) !== identify(earlier);
}

/** On the user's own servers, this runs instead of the step that deletes the old machine. */
export const releaseStep = (name: string, { onLeft }: ServerChange): Step => ({
  id: `${name}.releaseServer`,
  title: `Undo the changes on the server of ${name}`,

  observe(run) {
    const left = run.journal.data.nodeChange?.leaving?.left;
    if (left !== undefined) tellLeft(run, left, onLeft);
    return Promise.resolve(left !== undefined);
  },

  async apply(run) {
    await followReinstall(run, name);
    const node = serverNodes(run.journal.data).find((each) => each.name === name);
    const left = node === undefined ? [] : (await undoServer(run, node)).notes;
    await run.journal.change(({ nodeChange }) => {
      if (nodeChange !== undefined) nodeChange.leaving = { ...nodeChange.leaving, left };
    });
  },
});

/** The new server may be the old one, with another host key or login. */
async function followReinstall(run: Run, name: string): Promise<void> {
  await run.journal.change(({ nodes, nodeChange }) => {
    const old = nodes.find((node) => node.name === name);
    const next = nodeChange?.arriving;
    if (old === undefined || next === undefined) return;
    if (old.privateAddress === next.privateAddress && old.publicAddress === next.publicAddress) {
      Object.assign(old, { login: next.login, hostKeys: next.hostKeys });
    }
  });
}

const adoptStep = (name: string): Step => ({
  id: `${name}.adoptServer`,
  title: `Record the new server of ${name}`,
  observe: (run) =>
    Promise.resolve(nodeNamed(run, name).instanceId === run.journal.data.nodeChange?.arriving?.instanceId),
  apply: (run) =>
    run.journal.change((journal) => {
      journal.nodes = journal.nodes.map((node) => (node.name === name ? (journal.nodeChange?.arriving ?? node) : node));
    }),
});

/** On the user's own servers, these run instead of the steps that create a new machine. */
export const arriveSteps = (name: string): Step[] => [
  adoptStep(name),
  ...setupSteps.map((step) => inScope([name], step)),
  firewallsFollow(name),
];

export const firewallsFollow = (name: string): Step => ({ ...hostFirewallStep, id: `${name}.${hostFirewallStep.id}` });
