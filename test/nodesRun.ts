import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { ClusterError } from '../src/core/model/errors';
import type { Account } from '../src/core/model/machines/cloud';
import { newJournal } from '../src/core/model/cluster/journal';
import { JournalFile } from '../src/core/steps/journalFile';
import type { Clock } from '../src/core/ports/host';
import type { CloudApi } from '../src/core/ports/cloud';
import type { ExecResult, HttpReply, HttpRequest } from '../src/core/ports/nodeConnection';
import type { Provider } from '../src/core/ports/provider';
import type { FleetApi } from '../src/platforms/deis/clients/fleetApi';
import { SETTINGS, SPEC } from './samples';
import { createDeisPlatform } from '../src/platforms/deis/platform';
import { createClients } from '../src/platforms/deis/clients/clients';
import type { PlatformRun } from '../src/core/ports/platform';

const HOST_KEY = 'ssh-ed25519 AAAA';

const ACCOUNT: Account = {
  uuid: 'a',
  email: 'a@example.com',
  status: 'active',
  statusMessage: '',
  isEmailVerified: true,
};

/** A node without the cloud, the SSH server and the wires around it. */
export interface BareNode {
  readonly name: string;
  readonly publicAddress: string;
  readonly privateAddress: string;
  readonly isUp: boolean;
  exec(command: readonly string[], stdin: string): Promise<ExecResult>;
  request(request: HttpRequest): Promise<HttpReply>;
}

export interface NodesRun {
  readonly run: PlatformRun;
  /** Every command that was run on a node, in order. */
  readonly commands: string[];
  readonly logged: string[];
}

export interface Surroundings {
  readonly clock: Clock;
  readonly fleet?: Partial<FleetApi>;
  /** Before each command: what it throws, the command's connection ends with. */
  readonly onCommand?: (command: string) => void;
}

/** A fleet in which every unit is launched. */
export const installed: Partial<FleetApi> = {
  getUnit: (_node, name) => Promise.resolve({ name, desiredState: 'launched', currentState: 'launched', options: [] }),
};

let storage: string | undefined;

/** A folder that goes when the tests' process ends. */
function makeFolder(): string {
  if (storage === undefined) {
    const created = mkdtempSync(path.join(os.tmpdir(), 'deis-nodes-'));
    process.once('exit', () => rmSync(created, { recursive: true, force: true }));
    storage = created;
  }
  return mkdtempSync(path.join(storage, 'run-'));
}

/** What a step works with, on nodes that a test holds in its hands. A droplet that is not up is gone for good. */
export function runOnNodes(nodes: () => readonly BareNode[], surroundings: Surroundings): NodesRun {
  const { clock, fleet = {}, onCommand = () => undefined } = surroundings;
  const commands: string[] = [];
  const logged: string[] = [];
  const note = (message: string): void => void logged.push(message);
  const spec = { ...SPEC, instances: nodes().length };
  const journal = newJournal('deis-abcde', spec, { accountUuid: 'a', createdAt: 1 });
  journal.nodes = nodes().map(({ name, publicAddress, privateAddress }, index) => ({
    name,
    publicAddress,
    privateAddress,
    instanceId: index + 1,
    hostKeys: [HOST_KEY],
  }));
  const cloud: Partial<CloudApi> = {
    getAccount: () => Promise.resolve(ACCOUNT),
    getMachine: () => Promise.resolve(undefined),
  };
  const provider: Partial<Provider> = {
    clock,
    cloud: cloud as CloudApi, // Whatever else a step asks for fails its test by its absence.
    nodes: {
      connect: (endpoint) => {
        const node = nodes().find(({ name }) => name === endpoint.name);
        if (node?.isUp !== true) {
          return Promise.reject(new ClusterError(`${endpoint.name} does not answer.`, { code: 'sshUnreachable' }));
        }
        return Promise.resolve({
          endpoint,
          hostKey: HOST_KEY,
          isOpen: true,
          exec: async (command, options) => {
            onCommand(command.join(' '));
            commands.push(command.join(' '));
            return await node.exec(command, options?.stdin ?? '');
          },
          request: (request) => node.request(request),
          openShell: () => Promise.reject(new Error('not part of this test')),
          tunnel: () => Promise.reject(new Error('No test here needs a tunnel.')),
          onClose: () => ({ dispose: () => undefined }),
          dispose: () => undefined,
        });
      },
      forget: () => undefined,
      dispose: () => undefined,
    },
  };
  const run: PlatformRun = {
    clusterId: journal.id,
    provider: provider as Provider,
    platform: createDeisPlatform({ ...createClients(), fleet: fleet as FleetApi }),
    journal: new JournalFile(path.join(makeFolder(), 'journal.json'), journal),
    secrets: { get: () => Promise.resolve('key'), store: () => Promise.resolve(), delete: () => Promise.resolve() },
    settings: SETTINGS,
    log: { debug: note, info: note, warn: note, error: note },
    signal: new AbortController().signal,
    report: () => undefined,
  };
  return { run, commands, logged };
}
