import assert from 'node:assert/strict';
import { inProcess, type Check } from './projects';

const FIND_TOOLS = `find / -xdev ! -type d -path '*/bin/*' \\( -name cc -o -name gcc -o -name g++ -o -name poetry \\) 2> /dev/null || true`;

/** The process is not root, can write where root could, and has no tool that only the build needs. */
export const hasPlainImage: Check = async (project) => {
  assert.match(await inProcess(project, 'id -u'), /^[1-9]\d*$/);
  await inProcess(project, 'touch /app/written "$HOME/written" /tmp/written');
  assert.equal(await inProcess(project, FIND_TOOLS), '');
};
