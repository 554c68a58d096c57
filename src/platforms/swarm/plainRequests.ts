import type { PlainRequestSender } from '../../core/ports/plainRequests';
import type { Ability } from '../../core/model/cluster/abilities';
import { declarationOf, isCall, STREAMS, type Input, type Requests, type Result } from '../../protocol';
import { streamChange } from './apps/agentApps';
import { callCluster, streamCluster } from './client';

/** The requests of the protocol that declare an `ability`. */
type Declared = {
  [Name in keyof Requests as Requests[Name] extends { ability: Ability } ? Name : never]: {
    ability: Extract<Requests[Name], { ability: Ability }>['ability'];
    input: Input<Name>;
    result: Result<Name>;
  };
};

declare module '../../core/ports/plainRequests' {
  // eslint-disable-next-line @typescript-eslint/no-empty-object-type -- Only an interface can be merged into that of core.
  interface PlainRequests extends Declared {}
}

export const swarmPlainRequests: PlainRequestSender = {
  // The signature of `operator.ask` has matched the input to the name.
  send(run, name: keyof Declared, input) {
    if (isCall(name)) return callCluster(run, name, input as never);
    return ('changesApp' in STREAMS[name] ? streamChange : streamCluster)(run, name, input as never);
  },
  changesSnapshot: (name: keyof Declared) => declarationOf(name).changesSnapshot === true,
};
