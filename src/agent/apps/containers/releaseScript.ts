import { quote } from '../../../core/parse/shellWord';
import type { ReleaseData } from '../../cluster/releaseRecord';

/**
 * A script that runs a command of several lines, and ends at the first line that fails. `set -e` alone would go on after `a && b` if `a`
 * fails, so each complete command is followed by a check of its code. The image's shell tells where one is complete, by parsing the lines so
 * far without running them.
 */
const endingAtFailingLine = (command: string): string => `deis_script=
for deis_line in ${command.split('\n').map(quote).join(' ')}; do
  deis_script="$deis_script$deis_line
"
  if (eval ": || ( { :
$deis_script} )") 2>/dev/null; then deis_script="$deis_script(exit \\$?)
"; fi
done
set -e
eval "$deis_script"`;

export const releaseScriptOf = ({ build }: ReleaseData): string | undefined =>
  build?.endsAtFailingLine === true ? endingAtFailingLine(build.releaseCommand ?? '') : build?.releaseCommand;
