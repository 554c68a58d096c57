import type { Member, Server } from '../ports/servers';
import { unverified, type Run, type Step } from '../ports/step';
import { serverNodes, withServer } from './withServer';

type Stage = Awaited<ReturnType<Server['readStage']>>;

/** Each command on a server skips the work that is already done, and fails if it can't finish the rest. */
const onEachServer = (
  { id, title }: Pick<Step, 'id' | 'title'>,
  isDone: (stage: Stage) => boolean,
  work: (server: Server, node: Member) => Promise<void>,
): Step => ({
  id,
  title,
  observe: () => Promise.resolve(false),
  async apply(run: Run) {
    const nodes = serverNodes(run.journal.data).filter(({ name }) => run.scope?.includes(name) ?? true);
    let done = 0;
    const results = await Promise.allSettled(
      nodes.map((node) =>
        withServer(run, node, async (server) => {
          if (!isDone(await server.readStage())) await work(server, node);
          run.report(`${++done} of ${nodes.length} servers`);
        }),
      ),
    );
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  },
  verify: unverified,
});

/** The steps that prepare a user's server and install the platform's packages. */
export const setupSteps: readonly Step[] = [
  onEachServer(
    { id: 'claimServers', title: 'Record how the servers are configured' },
    (stage) => stage !== 'free',
    (server, { privateAddress }) => server.claim(privateAddress),
  ),
  onEachServer(
    { id: 'packages', title: 'Install the packages' },
    (stage) => stage === 'installed',
    (server) => server.install(),
  ),
];
