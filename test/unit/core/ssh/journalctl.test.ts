import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { lastLogLines } from '../../../../src/core/ssh/journalctl';

const JOURNAL = `-- Logs begin at Tue 2016-06-07 10:00:00 UTC, end at Tue 2016-06-07 10:05:00 UTC. --
Jun  7 10:04:50 deis-1 systemd[1]: Starting deis-router...
Jun  7 10:04:51 deis-1 sh[311]: /run/deis/bin/get_image: not found
Jun  7 10:04:51 deis-1 systemd[1]: deis-router@1.service: Control process exited, code=exited status=127
Jun  7 10:04:56 deis-1 sh[318]: /run/deis/bin/get_image: not found
Jun  7 10:04:56 deis-1 sh[318]:
Jun  7 10:04:56 deis-1 systemd[1]: deis-router@1.service: Failed with result 'exit-code'.
`;

describe('The last log lines of a unit', () => {
  it('the last log lines are those of the unit itself, without duplicates and without those of systemd', () => {
    assert.deepEqual(lastLogLines(JOURNAL, 3), ['/run/deis/bin/get_image: not found']);
  });

  it('the last log lines are those of systemd if the unit wrote none', () => {
    const silent = JOURNAL.split('\n').filter((line) => !line.includes(' sh['));
    assert.deepEqual(lastLogLines(silent.join('\n'), 1), ["deis-router@1.service: Failed with result 'exit-code'."]);
  });

  it('log lines in another format are returned unchanged', () => {
    assert.deepEqual(lastLogLines('something else\n', 3), ['something else']);
    assert.deepEqual(lastLogLines('-- No entries --\n', 3), []);
  });
});
