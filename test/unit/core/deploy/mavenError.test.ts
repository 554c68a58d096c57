import assert from 'node:assert/strict';
import { it } from 'node:test';
import { diagnose } from '../../../../src/core/deploy/diagnosis/diagnose';

it("A diagnosis quotes Maven's error, and not the help that follows it", () => {
  const output = [
    '[ERROR] Failed to execute goal resources on project shop: filtering failed -> [Help 1]',
    '[ERROR] ',
    '[ERROR] To see the full stack trace of the errors, re-run Maven with the -e switch.',
    '[ERROR] Re-run Maven using the -X switch to enable full debug logging.',
    '[ERROR] ',
    '[ERROR] For more information about the errors and possible solutions, please read the following articles:',
    '[ERROR] [Help 1] http://cwiki.apache.org/confluence/display/MAVEN/MojoExecutionException',
  ];
  assert.match(
    diagnose(output, { step: { base: undefined, hasBuildPackages: false } })?.cause ?? '',
    /filtering failed/,
  );
});
