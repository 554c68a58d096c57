import { parseConfigLines } from '../../core/deploy/env/configLines';
import { joinNames } from '../../core/model/format';
import { formatEnvFile } from '../../core/parse/envFile';
import { escapeReferences } from '../../protocol/database/references';
import { configKeyProblem, configValueProblem } from '../../protocol/rules';
import { withDatabase, withoutReplacedValues } from '../apps/values/databaseValues';
import { readRelease } from '../cluster/releaseRecord';
import { sendBytes } from '../stream';
import { keptInLog } from './keepInLog';
import type { Operation } from './operation';
import type { TerminalResult } from './request';

const withLineFeed = (escape: string): string => (escape === '\\n' ? '\n' : escape);

/** Single quotes need no escapes, so a reference reads as the user has written it, and so does a key with several lines. */
const formatValue = (name: string, value: string): string =>
  /['\\\r]/.test(value) ? formatEnvFile({ [name]: value }).replaceAll(/\\./g, withLineFeed) : `${name}='${value}'\n`;

const isRefused = (line: string): boolean =>
  'problem' in parseConfigLines({ configKeyProblem, configValueProblem }, line);

export const exportValues = (operation: Operation): Promise<TerminalResult> =>
  keptInLog(operation, 'config:export', async () => {
    const { app, stream } = operation;
    const warn = (text: string): void => stream.send({ event: 'warning', text });
    const data = withoutReplacedValues(app, await readRelease(app.releases[0]));
    const lines = Object.entries(data.config)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, value]) => ({
        name,
        line: formatValue(name, data.templates?.includes(name) === true ? value : escapeReferences(value)),
      }));
    // As bytes, because lines would lose their control characters.
    await sendBytes(stream, 'stdout', Buffer.from(lines.map(({ line }) => line).join('')));
    warn('Nothing in this output is hidden. Keep it out of git and out of logs.');
    const given = Object.keys(withDatabase(app, data).config).filter((name) => !Object.hasOwn(data.config, name));
    if (given.length > 0)
      warn(`The cluster sets these values itself, so they are left out: ${joinNames(given, Infinity)}.`);
    const refused = lines.flatMap(({ name, line }) => (isRefused(line) ? name : []));
    if (refused.length > 0)
      warn(`config:set would take these values for damaged, and refuse them: ${joinNames(refused, Infinity)}.`);
    return { lines: [] };
  });
