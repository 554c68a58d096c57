import { exportLine, type Readers } from '../../core/deploy/env/exportLine';
import { joinNames } from '../../core/model/format';
import { escapeReferences } from '../../protocol/database/references';
import { configKeyProblem, configValueProblem } from '../../protocol/rules';
import { withDatabase, withoutReplacedVariables } from '../apps/variables/databaseVariables';
import { readRelease } from '../cluster/releaseRecord';
import { sendBytes } from '../stream';
import { keptInLog } from './keepInLog';
import type { Operation } from './operation';
import type { TerminalResult } from './request';

export const exportVariables = (operation: Operation): Promise<TerminalResult> =>
  keptInLog(operation, 'config:export', async () => {
    const { app, stream } = operation;
    const warn = (text: string): void => stream.send({ event: 'warning', text });
    const data = withoutReplacedVariables(app, await readRelease(app.releases[0]));
    const lines = Object.entries(data.config)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, value]) => {
        const text = data.templates?.includes(name) === true ? value : escapeReferences(value);
        const { line, readers } = exportLine({ configKeyProblem, configValueProblem }, name, text);
        return { name, line, readers: readers === 'all' && text !== value ? 'configSet' : readers };
      });
    const namesFor = (wanted: Readers): string[] =>
      lines.flatMap(({ name, readers }) => (readers === wanted ? name : []));
    // As bytes, because lines would lose their control characters.
    await sendBytes(stream, 'stdout', Buffer.from(lines.map(({ line }) => line).join('')));
    warn('Nothing in this output is hidden. Keep it out of git and out of logs.');
    const given = Object.keys(withDatabase(app, data).config).filter((name) => !Object.hasOwn(data.config, name));
    if (given.length > 0)
      warn(`The cluster sets these variables itself, so they are left out: ${joinNames(given, Infinity)}.`);
    const special = namesFor('configSet');
    if (special.length > 0)
      warn(
        `Programs differ in how they read these variables. config:set reads them correctly, but check them after a shell or Node's --env-file has read them: ${joinNames(special, Infinity)}.`,
      );
    const refused = namesFor('none');
    if (refused.length > 0)
      warn(
        `config:set would take the values of these variables for damaged, and refuse them: ${joinNames(refused, Infinity)}.`,
      );
    return { lines: [] };
  });
