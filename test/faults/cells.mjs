/** Every effect of an operation × every way in which it can fail. The effects are those that a clean run has. */
import { Computer } from './computer.mjs';
import { changes, recordEffects } from './effects.mjs';
import { API_FAILURES } from './meddler.mjs';
import { evaluate, OPERATIONS } from './operations.mjs';

export const FAILURES = Object.keys(API_FAILURES);
export const CREATE_IP = 'POST /v2/reserved_ips';
/** What can happen to the connections of all nodes … */
const CONNECTION_FAILURES = ['refused before send', 'reply lost', 'time-out', 'cancel'];
/** … and to a call in them: fleet, etcd and the controller have no quota, and only the controller checks a token. */
const NODE_CALL_FAILURES = ['429', '500', 'truncated JSON', 'wrong shape'];
const isControllerCall = ({ kind }) => kind.includes(' /v1/');
/** A step that only reads the account can lose nothing, so one failure of each sort is enough. */
const READ_FAILURES = ['500', 'time-out', 'wrong shape', 'cancel'];

/** The effects of an operation, from a clean run of it. */
export async function findEffects(name, { states, clusters }) {
  const { start, first } = OPERATIONS[name];
  const computer = await Computer.open(states.get(start));
  try {
    return (await recordEffects(computer, first(clusters[start]))).effects;
  } finally {
    await computer.dispose();
  }
}

export const listCells = (operation, { calls, steps }) =>
  [...calls.flatMap(cellsOfCall), ...steps.flatMap(cellsOfStep)].map((cell) => ({ operation, ...cell }));

const cellsOfCall = (call) =>
  FAILURES.filter((failure) => canSuffer(call, failure)).map((failure) => ({
    effect: call.kind,
    failure,
    apiCalls: [call],
  }));

function cellsOfStep({ name: step, heard, nodeCalls, apiCalls }) {
  const cells = (failures, how) => failures.map((failure) => ({ effect: step, failure, step, ...how }));
  // What a step changes in the account has cells of its own.
  const hasEffect = apiCalls.some(changes);
  const reads = hasEffect || heard > 0 ? [] : apiCalls.filter(({ kind }) => kind.startsWith('GET /v2/'));
  return [
    ...cells(heard > 0 && !hasEffect ? CONNECTION_FAILURES : [], { heard }),
    ...cells(nodeCalls.length > 0 ? NODE_CALL_FAILURES : [], { nodeCalls }),
    ...cells(nodeCalls.some(isControllerCall) ? ['401'] : [], { nodeCalls: nodeCalls.filter(isControllerCall) }),
    ...cells(reads.length > 0 ? READ_FAILURES : [], { apiCalls: reads }),
  ];
}

const canSuffer = ({ hasBody }, failure) => hasBody || failure !== 'truncated JSON';

/** Rejects with what was wrong. */
export async function runCell(cell, saved, random) {
  // A step may hear less from its nodes than in the clean run, and be over before its failure.
  const endings = [];
  for (const share of [random() / 2, 0]) {
    const ending = await breakOnce(cell, saved, { share, random });
    if (ending === undefined) return;
    endings.push(ending);
  }
  throw new Error(`the failure never happened: ${endings.join('; ')}`);
}

/** Resolves with how the operation ended when nothing was broken. */
async function breakOnce(cell, { states, clusters, before }, numbers) {
  const operation = OPERATIONS[cell.operation];
  const computer = await Computer.open(states.get(operation.start));
  try {
    const window = start(computer, operation.first(clusters[operation.start]), { cell, ...numbers });
    const { uncaught, failed, message, clusters: seen } = await window.ended;
    if (uncaught !== undefined) throw new Error(`uncaught error: ${uncaught}`);
    if (failed === 'unforeseen') throw new Error(`an error without a cause for the user: ${message}`);
    if (!window.hasFailed()) return message ?? 'the operation succeeded';
    computer.meddler.heal();
    // Without quota for a reserved IP, the create goes on without one.
    await evaluate(computer, operation, before, seen, !(cell.effect === CREATE_IP && cell.failure === 'quota'));
    if (computer.errors !== '') throw new Error(`the practice cloud reported: ${computer.errors.slice(0, 500)}`);
    return undefined;
  } finally {
    await computer.dispose();
  }
}

function start(computer, task, { cell, share, random }) {
  const { step, failure, heard = 0, apiCalls, nodeCalls = [] } = cell;
  const able = (apiCalls ?? nodeCalls).filter((call) => canSuffer(call, failure));
  const possible = able.some(changes) ? able.filter(changes) : able;
  const kind = possible[Math.floor(random() * possible.length)]?.kind;
  let hits = 0;
  const onHit = () => (hits += 1);
  if (apiCalls !== undefined) {
    computer.meddler.fail({ step, kind, failure, onHit, onCancel: () => window.cancel() });
  }
  const plan = apiCalls === undefined ? { step, kind, failure, afterBytes: Math.floor(share * heard) } : undefined;
  const window = computer.start({ ...task, plan }, { onHit });
  return { ended: window.ended, hasFailed: () => hits > 0 };
}
