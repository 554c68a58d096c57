import { createLineReader } from '../../../core/parse/lines';

/** One line of deisctl's output. The exit code is not enough: deisctl exits with 0 even if units fail. */
export type DeisctlEvent =
  | { readonly kind: 'section'; readonly title: string }
  /** `state` is one word, such as `loaded`, or two, such as `active/running`. */
  | { readonly kind: 'unit'; readonly unit: string; readonly state: string }
  | { readonly kind: 'done' }
  /** An error, after which deisctl continues and exits with 0. */
  | { readonly kind: 'problem'; readonly text: string }
  | { readonly kind: 'message'; readonly text: string };

/** The three shapes of the Deis banner, which precede the first lines. */
const BANNER = /^[●▴■\s]+/u;
const UNIT_LINE = /^(\S+\.(?:service|socket|timer|mount)):\s+(\S+)$/;
const PROBLEM =
  /^(?:error\b|could not\b|unable\b|timeout\b|googleapi:|unit \S+ already exists|the service '\S+' failed\b)/i;

export function parseDeisctlLine(line: string): DeisctlEvent | undefined {
  const text = line.replace(BANNER, '').trim();
  const [, unit, state] = UNIT_LINE.exec(text) ?? [];
  if (unit !== undefined && state !== undefined) {
    return { kind: 'unit', unit, state };
  }
  if (text === '') {
    return undefined;
  }
  if (text === 'Done.') {
    return { kind: 'done' };
  }
  if (/^(?:Storage|Logging) subsystem\.\.\.$|^(?:Control|Data) plane\.\.\.$|^Router mesh\.\.\.$/.test(text)) {
    return { kind: 'section', title: text.slice(0, -'...'.length) };
  }
  return PROBLEM.test(text) ? { kind: 'problem', text } : { kind: 'message', text };
}

const toEvents = (lines: readonly string[]): DeisctlEvent[] => lines.flatMap((line) => parseDeisctlLine(line) ?? []);

/** For the output of `deisctl install|start|stop|uninstall|scale`, which arrives in chunks. */
export function createDeisctlReader(): { push(chunk: string): DeisctlEvent[]; end(): DeisctlEvent[] } {
  const reader = createLineReader();
  return { push: (chunk) => toEvents(reader.push(chunk)), end: () => toEvents(reader.end()) };
}
