import { FaultReply, FaultsReply } from '../../../practice/src/protocol';
import type { FaultApi } from '../../core/ports/provider';
import { ask, parse, refused, type Asked } from './ask';

const PATH = '/practice/faults';

/** What is broken on purpose in the practice cloud: it is the practice process itself that is asked, not its cloud's API. */
export function createFaultApi(practice: Asked): FaultApi {
  return {
    async list(signal) {
      const reply = await ask(practice, { path: PATH }, signal);
      return parse(FaultsReply, reply, PATH).faults;
    },
    async add(fault, signal) {
      const reply = await ask(practice, { method: 'POST', path: PATH, body: fault }, signal);
      return parse(FaultReply, reply, PATH).fault;
    },
    async remove(id, signal) {
      const path = id === undefined ? PATH : `${PATH}?id=${encodeURIComponent(id)}`;
      const reply = await ask(practice, { method: 'DELETE', path }, signal);
      // It may have ended by itself, or another window was quicker.
      if (reply.status !== 204 && reply.status !== 404) throw refused(reply, PATH);
    },
  };
}
