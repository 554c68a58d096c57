/**
 * A node whose disk is full can't store a task that it is assigned. It then discards every status of that task, even once the disk has
 * room again, and Swarm waits for the task forever. Only a restart of the process type replaces it without an outage.
 */
import { Durations, SECOND } from '../../system/timing';
import type { Agent } from '../agent';
import type { Task } from './services';

/** A task normally leaves these states at once, before its image is pulled. */
const FIRST_STATES = ['assigned', 'accepted'];
const LOST_MS = 45 * SECOND;

/** Returns a function that finds the lost tasks. Call it with each list. Swarm itself replaces the tasks of a dead node. */
export function watchLostTasks({ view, peers }: Agent): (tasks: readonly Task[]) => Task[] {
  const waiting = new Durations();
  const isWaiting = ({ isWanted, state, nodeId }: Task): boolean =>
    isWanted &&
    FIRST_STATES.includes(state) &&
    view.known.members.some(({ id, address }) => id === nodeId && peers.answers(address));
  return (tasks) => {
    const ids = tasks.filter(isWaiting).map(({ id }) => id);
    const lost = waiting.longerThan(LOST_MS, ids);
    return tasks.filter(({ id }) => lost.includes(id));
  };
}
