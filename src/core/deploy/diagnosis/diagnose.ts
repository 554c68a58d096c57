/** Says why a build, a release command or a process has failed. A wrong cause costs more than none, so each rule knows a tool's message. */
import { splitLines } from '../../parse/lines';
import { CODE_RULES } from './codeRules';
import { findCrash } from './crashes';
import { INSTALL_RULES } from './installRules';
import { lastError } from './lastError';
import { NATIVE_RULES } from './nativeRules';
import type { BuildStep, Diagnosis } from './rule';

/** The first rule that fits counts, so causes come before the errors that follow from them. */
const RULES = [...INSTALL_RULES, ...NATIVE_RULES, ...CODE_RULES, lastError];

/** How many lines count as the end of an output that has no stack trace. */
const END_LINES = 12;

/** What npm and Pipenv put before each line of another program, and the frame around a group of Python's exceptions. */
const PREFIX = /^(?:npm (?:error|ERR!)|\[[\w.]{1,40}(?:Error|Exception)\]:| {1,8}\|)(?: |$)/;

/** Pipenv breaks its lines at 80 characters, and leaves the space at their end. */
const unwrap = (text: string): string =>
  /Pipfile|Couldn't install package/.test(text) ? text.replaceAll(/ \n(?=\S)/g, ' ') : text;

const NO_KNOWN_ERROR = 'The output shows no known error.';

/** `step` is absent for a process or a release command. */
export function diagnose(printed: readonly string[], step?: BuildStep): Diagnosis | undefined {
  const lines = splitLines(unwrap(printed.join('\n')))
    .map((line) => line.replace(PREFIX, ''))
    .filter((line) => line !== '');
  const crash = findCrash(lines);
  const end = lines.slice(crash?.start ?? -END_LINES).join('\n');
  // A process has survived what it printed before its last crash. In a build, the crash may be that of the tool around the compiler.
  const text = step === undefined && crash !== undefined ? end : lines.join('\n');
  for (const rule of RULES) {
    const found = rule({ text, end, crash, step });
    if (found !== undefined) return found;
  }
  return undefined;
}

export const describeDiagnosis = (found: Diagnosis | undefined): string =>
  found === undefined ? NO_KNOWN_ERROR : `${found.cause} ${found.nextStep}`;
