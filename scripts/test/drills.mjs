/** The test files that break a cluster for minutes. CI has no time for them; `npm run faults -- --only drills` runs them. */
const DRILLS = [
  '/test/cluster/drills/',
  '/test/cluster/1-setup/killedWindow.',
  '/test/cluster/3-watch/',
  '/test/cluster/4-members/',
  '/test/integration/faults/broken',
  '/test/integration/faults/ssh.',
  '/test/integration/faults/userData.',
  '/test/integration/members/changeNodes.',
  '/test/ui/breakSomething.',
  '/test/ui/lostNode.',
  '/test/ui/resume.',
  '/practice/test/integration/memory/',
  '/practice/test/integration/timelines/',
];

export const isDrill = (file) => DRILLS.some((text) => file.replaceAll('\\', '/').includes(text));
