/** Runs `work`, and prints how long each step took that it reports. */
export async function withSteps<T>(title: string, work: (report: (step: string) => void) => Promise<T>): Promise<T> {
  const steps = [{ name: 'Start', at: performance.now() }];
  try {
    return await work((name) => {
      if (name !== steps.at(-1)?.name) steps.push({ name, at: performance.now() });
    });
  } finally {
    const lines = steps.flatMap(({ name, at }, index) => {
      const ms = (steps[index + 1]?.at ?? performance.now()) - at;
      return ms < 50 ? [] : `    ${(ms / 1000).toFixed(2).padStart(6)} s  ${name}\n`;
    });
    process.stderr.write(`  Steps of ${title}:\n${lines.join('')}`);
  }
}
