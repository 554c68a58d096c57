/** The text of each difference between the files and an app. */
import { isSecretName } from '../../../model/buildValues';
import { describeOrigin, type Origin } from '../../../model/origin';
import { offersOf, type Comparison } from './compare';
import type { Difference } from './differences';
import { showCommand } from '../plan/text/wording';

export function titleOf({ kind, name }: Pick<Difference, 'kind' | 'name'>): string {
  return { value: name, command: `the ${name} command`, health: 'the health check', host: 'the internal name' }[kind];
}

const inFile = (source: string): string => (source === '' ? '' : ` (${source})`);

/** The quotes and escapes keep a value from passing for a line of its own. */
function show({ kind, name }: Difference, text: string | undefined): string {
  if (text === undefined) return 'not set';
  return kind === 'value' && isSecretName(name) ? '***' : JSON.stringify(showCommand(text)).replaceAll(/\p{C}/gu, '?');
}

function describeEdit(app: string, edit: Difference): string {
  const { kind, name, live, desired, source } = edit;
  const subject = kind === 'value' ? name : titleOf(edit).replace(/^t/, 'T');
  const stops = desired === undefined && !['web', 'release'].includes(name);
  const effect = stops ? '. Its processes stop, unless the Procfile has them' : '';
  return `${subject} of ${app}: ${show(edit, live)} → ${show(edit, desired)}${inFile(source)}${effect}`;
}

/** The file is left out where it is the Dockerfile itself. */
function describeBuildEdit(app: string, live: Origin | undefined, desired: Origin | undefined, source: string): string {
  const file = inFile(source === desired?.dockerfile ? '' : source);
  return `The build of ${app}: ${describeOrigin(live)} → ${describeOrigin(desired)}${file}`;
}

/** It shows no value, because the app's own may be a secret. `isWritten`: the files still have the value. */
export function describeKept(app: string, difference: Difference, isWritten: boolean): string {
  const { kind, source, verdict, live } = difference;
  const title = titleOf(difference);
  const advice = `run ${kind === 'value' ? 'Set App Configuration' : 'App Settings'}`;
  if (verdict === 'removed')
    return isWritten
      ? `The files now set ${title} to something that the plan does not send, so ${app} keeps its value.`
      : `The files no longer set ${title}, but ${app} keeps it. To remove it, ${advice}.`;
  if (verdict === 'store')
    return `The files have another ${title}${inFile(source)}, but ${app} keeps its own, which leads to its data in the cluster. To change that, ${advice}.`;
  const keeps = live === undefined ? 'stays without it' : 'keeps its own';
  return `The files${inFile(source)} and ${app} differ in ${title}, and the app ${keeps}. To change that, ${advice}.`;
}

export interface OfferedEdits {
  /** One for each change, with its old and new state and its file. */
  readonly sentences: readonly string[];
  /** One for each app that can no longer be built as before. With any, the changes can only be accepted. */
  readonly lostBuilds: readonly string[];
}

export function describeOffers({ apps }: Comparison): OfferedEdits {
  const sentences: string[] = [];
  const lostBuilds: string[] = [];
  for (const compared of apps) {
    const { app, build, desired } = compared;
    if (build?.isOffered === true)
      sentences.push(describeBuildEdit(app, build.live, desired.planned.build, desired.line.source));
    if (build?.isLost === true)
      lostBuilds.push(`${app} is built from ${describeOrigin(build.live)}, which this folder lacks.`);
    sentences.push(...offersOf(compared).map((edit) => describeEdit(app, edit)));
  }
  return { sentences, lostBuilds };
}
