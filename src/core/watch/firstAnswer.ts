/** Asks the offered candidates one after the other until one answers, so that a read can use another node. */
export interface FirstAnswer<C> {
  offer(candidate: C): void;
  /** Resolves when no candidate is being asked: true if one answered. */
  settled(): Promise<boolean>;
}

export function createFirstAnswer<C>(
  ask: (candidate: C) => Promise<void>,
  onFailure: (error: unknown) => void,
): FirstAnswer<C> {
  const waiting: C[] = [];
  let isDone = false;
  let running: Promise<void> | undefined;

  async function run(): Promise<void> {
    for (let candidate = waiting.shift(); candidate !== undefined && !isDone; candidate = waiting.shift()) {
      try {
        await ask(candidate);
        isDone = true;
      } catch (error) {
        onFailure(error);
      }
    }
    running = undefined;
  }

  return {
    offer(candidate) {
      if (!isDone) {
        waiting.push(candidate);
        running ??= run();
      }
    },
    async settled() {
      await running;
      return isDone;
    },
  };
}
