/** The rows of a bench whose cases check something and are timed. A case that fails has no time, and so fails the bench. */
export function timedCases(subject: string) {
  const rows: object[] = [];
  return {
    rows,
    async step(title: string, work: (note: (text: string) => void) => Promise<unknown>): Promise<void> {
      const row = { name: `${subject} ${title}`, value: NaN, unit: 's', note: '' };
      rows.push(row);
      const start = performance.now();
      try {
        await work((text) => (row.note = `${row.note} ${text}`.trim()));
        row.value = (performance.now() - start) / 1000;
      } catch (error) {
        process.stderr.write(`${row.name}: ${String(error)}\n`);
      }
    },
    /** The cluster ends with the rig. */
    printAndExit: () => process.stdout.write(JSON.stringify(rows), () => process.exit()),
  };
}
