import assert from 'node:assert/strict';
import { inProcess, type Check } from './projects';

const FIND_TOOLS = `find / -xdev ! -type d -path '*/bin/*' \\( -name cc -o -name gcc -o -name g++ -o -name poetry \\) 2> /dev/null || true`;

/** The process is not root, can write where root could, and has no tool that only the build needs. */
export async function assertPlainImage(runScript: (script: string) => Promise<string>): Promise<void> {
  assert.match(await runScript('id -u'), /^[1-9]\d*$/);
  await runScript('touch /app/written "$HOME/written" /tmp/written');
  assert.equal(await runScript(FIND_TOOLS), '');
}

export const hasPlainImage: Check = (project) => assertPlainImage((script) => inProcess(project, script));
