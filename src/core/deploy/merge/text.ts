/** The text of each difference between the files and an app. */
import { isSecretName } from '../../model/buildValues';
import { describeOrigin, type Origin } from '../../model/origin';
import type { Difference } from './differences';
import { showCommand } from '../plan/text/lines';

export function titleOf({ kind, name }: Pick<Difference, 'kind' | 'name'>): string {
  return { value: name, command: `the ${name} command`, health: 'the health check', host: 'the internal name' }[kind];
}

const inFile = (source: string): string => (source === '' ? '' : ` (${source})`);

/** The quotes and escapes keep a value from passing for a line of its own. */
function show({ kind, name }: Difference, text: string | undefined): string {
  if (text === undefined) return 'not set';
  return kind === 'value' && isSecretName(name) ? '***' : JSON.stringify(showCommand(text)).replaceAll(/\p{C}/gu, '?');
}

export function describeEdit(app: string, edit: Difference): string {
  const { kind, name, now, wanted, source } = edit;
  const subject = kind === 'value' ? name : titleOf(edit).replace(/^t/, 'T');
  const stops = wanted === undefined && !['web', 'release'].includes(name);
  const effect = stops ? '. Its processes stop, unless the Procfile has them' : '';
  return `${subject} of ${app}: ${show(edit, now)} → ${show(edit, wanted)}${inFile(source)}${effect}`;
}

/** The file is left out where it is the Dockerfile itself. */
export function describeBuildEdit(
  app: string,
  old: Origin | undefined,
  wanted: Origin | undefined,
  source: string,
): string {
  const file = inFile(source === wanted?.dockerfile ? '' : source);
  return `The build of ${app}: ${describeOrigin(old)} → ${describeOrigin(wanted)}${file}`;
}

/** It shows no value, because the app's own may be a secret. `isWritten`: the files still have the value. */
export function describeKept(app: string, difference: Difference, isWritten: boolean): string {
  const { kind, source, verdict, now } = difference;
  const title = titleOf(difference);
  const advice = `run ${kind === 'value' ? 'Set App Configuration' : 'App Settings'}`;
  if (verdict === 'removed')
    return isWritten
      ? `The files now set ${title} to something that the plan does not send, so ${app} keeps its value.`
      : `The files no longer set ${title}, but ${app} keeps it. To remove it, ${advice}.`;
  if (verdict === 'store')
    return `The files have another ${title}${inFile(source)}, but ${app} keeps its own, which leads to its data in the cluster. To change that, ${advice}.`;
  const keeps = now === undefined ? 'stays without it' : 'keeps its own';
  return `The files${inFile(source)} and ${app} differ in ${title}, and the app ${keeps}. To change that, ${advice}.`;
}
