/** Like `AbortSignal.timeout`, for use in `AbortSignal.any`. There, Node 20 collects a timeout that has no listener, which then never ends. */
export function timeLimit(ms: number): AbortSignal {
  const signal = AbortSignal.timeout(ms);
  signal.addEventListener('abort', () => undefined, { once: true });
  return signal;
}
