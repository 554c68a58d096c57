/** Removes an app's configuration values from what it has printed. Programs escape, wrap and cut off values, so parts are hidden too. */
import { HIDDEN } from './mask';
import { Redactor } from './redact';
import { stripColours } from '../parse/lines';
import { ordinaryWordsOf, withoutSecretWords } from './ordinaryWords';
import type { EnvVariable } from './showsSecret';

export type { EnvVariable };

/** Any part of a value that is this long is hidden. */
const PART = 10;
/** A shorter value, such as 1, would match everywhere. It is hidden only after its name, or alone on a line. */
const SHORTEST = 4;
/** These would match all over a result in JSON, so they count as short. */
const isSwitch = (value: string): boolean => value === 'true' || value === 'false';
/** As in a URL in JSON in JSON. */
const NESTED_ESCAPES = 3;
/** Only the end of a longer text is returned. */
export const MAX_TEXT = 64_000;

/** One character as a URL, a string literal or HTML writes it, or white space. */
const ESCAPE = new RegExp(
  [
    String.raw`%[0-7][\da-f]|%[c-f][\da-f](?:%[89ab][\da-f]){1,3}`,
    String.raw`\\x[0-7][\da-f]|\\x[c-f][\da-f](?:\\x[89ab][\da-f]){1,3}|\\u[\da-f]{4}|\\.`,
    String.raw`&#x?[\da-f]{1,5};|&(?:amp|lt|gt|quot|apos);`,
    String.raw`[\s+]+`,
  ].join('|'),
  'gi',
);
const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

/** White space and the plus sign of a form all become one space. */
function decodeOne(escape: string): string {
  if (/^(?:%|\\x..)/.test(escape)) return Buffer.from(escape.replaceAll(/%|\\x/g, ''), 'hex').toString();
  if (/^\\u./.test(escape)) return String.fromCharCode(Number.parseInt(escape.slice(2), 16));
  if (escape.startsWith('\\')) return /[nrt]/.test(escape) ? ' ' : escape.slice(1);
  if (escape.startsWith('&#')) return String.fromCodePoint(Number(`0${escape.slice(2, -1)}`) || 0);
  return ENTITIES[escape.slice(1, -1)] ?? ' ';
}

/** A text, and for each of its characters and for its end the position in the original. */
interface View {
  readonly text: string;
  readonly starts: readonly number[];
}

function decodeView({ text, starts }: View): View {
  const moved: number[] = [];
  let done = 0;
  const keepUntil = (end: number): void => {
    while (done < end) moved.push(starts[done++] ?? 0);
  };
  const decoded = text.replaceAll(ESCAPE, (escape, at: number) => {
    const plain = decodeOne(escape);
    keepUntil(at);
    moved.push(...Array<number>(plain.length).fill(starts[at] ?? 0));
    done = at + escape.length;
    return plain;
  });
  keepUntil(text.length + 1);
  return { text: decoded, starts: moved };
}

/** Invisible characters could split a value, or control a terminal. */
export const clean = (text: string): string => stripColours(text).replaceAll(/[^\P{C}\n\t]/gu, '');

/** The user, password, host, port, path and parameters of a URL, or the values of a connection string or of JSON. */
function partsOf(value: string): string[] {
  if (value.includes('://'))
    return value
      .replace(/^[\w+:]{1,40}:\/\//, '')
      .replaceAll(/[?&]\w{1,40}=/g, '&')
      .split(/[:@/&#,]/);
  return [...value.matchAll(/(?:=|": ?")([^\s;"]+)/g)].map(([, part = '']) => part);
}

/** Inside longer base64, such as that of a login, a value has one of three forms. */
const base64Of = (value: string): string[] =>
  [0, 1, 2]
    .map((skip) => Buffer.from(value).subarray(skip).toString('base64url'))
    .filter(({ length }) => length >= PART);

/** A scheme such as "postgresql://" begins other URLs too, so it is hidden only with what follows it in the value. */
const SCHEME = /^[a-z][a-z\d+:]{0,40}:\/\//;

function formsOf(value: string): string[] {
  const schemeLength = SCHEME.exec(value)?.[0].length ?? 0;
  const rest = value.slice(Math.max(0, schemeLength - PART + 1));
  const plain = [rest, ...rest.split('\n'), ...partsOf(value)].map((form) => clean(form).trim());
  const encoded = base64Of(value).flatMap((form) => [form, form.replaceAll('-', '+').replaceAll('_', '/')]);
  return [...plain, ...plain.map((form) => form.replaceAll(ESCAPE, decodeOne)), ...encoded];
}

/** Calls `hide` for each piece of the text that is a form or a part of one. The time grows with the text plus the forms. */
function findForms(text: string, forms: readonly string[], hide: (start: number, end: number) => void): void {
  for (let length = SHORTEST; length <= PART; length++) {
    const group = forms.filter((form) => Math.min(form.length, PART) === length);
    if (group.length === 0) continue;
    const pieces = Array.from({ length: Math.max(0, text.length - length + 1) }, (_, at) =>
      text.slice(at, at + length),
    );
    const innocent = new Set(pieces);
    for (const form of group)
      for (let at = 0; at + length <= form.length; at++) innocent.delete(form.slice(at, at + length));
    for (const [at, piece] of pieces.entries()) if (!innocent.has(piece)) hide(at, at + length);
  }
}

function findShort(text: string, values: readonly EnvVariable[], hide: (start: number, end: number) => void): void {
  const short = values.filter(([, value]) => value.trim().length < SHORTEST || isSwitch(value));
  const names = new Set(short.map(([name]) => name));
  const texts = new Set(short.map(([, value]) => value.trim()));
  for (const { 0: start, 1: name = '', 2: value = '', index } of text.matchAll(
    /\b(\w+)["']? ?(?:=>|[=:]) ?["']?(?=(true|false|[^\s"',]{1,3}))/g,
  ))
    if (names.has(name)) hide(index + start.length, index + start.length + value.length);
  // In a log, each line begins with its release.
  for (const { 0: line, index } of text.matchAll(/(?<=^|\d: (?:\(failed attempt\) )?).{1,3}$/gm))
    if (texts.has(line)) hide(index, index + line.length);
}

/** Shows each of the names again, unless it is in the middle of something hidden. */
function showNames(text: string, names: readonly string[], isHidden: Uint8Array): void {
  for (const name of names.filter((each) => each !== ''))
    for (let at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1))
      if (isHidden[at - 1] !== 1 && isHidden[at + name.length] !== 1) isHidden.fill(0, at, at + name.length);
}

/** For the nodes, which lack the providers' patterns for tokens. `publicNames` are no secret, even if a value has them. */
export function hideGivenValues(
  output: string,
  values: readonly EnvVariable[],
  publicNames: readonly string[] = [],
): string {
  // The first characters after a cut may be the end of a value, and too few to be recognized. So may those before an ellipsis.
  const text = clean(output.length > MAX_TEXT ? output.slice(-MAX_TEXT) : output);
  const isHidden = new Uint8Array(text.length).fill(1, 0, output.length > MAX_TEXT ? PART : 0);
  for (const { index } of text.matchAll(/…"/g)) isHidden.fill(1, Math.max(0, index - PART), index);
  const forms = [
    ...new Set([...new Set(values.map(([, value]) => value))].filter((value) => !isSwitch(value)).flatMap(formsOf)),
  ];
  const urls = new Set(values.flatMap(([, value]) => (SCHEME.test(value) ? value : [])));
  let view: View = { text, starts: Array.from({ length: text.length + 1 }, (_, at) => at) };
  for (let round = 0; round <= NESTED_ESCAPES; round++) {
    const { starts } = view;
    const hide = (start: number, end: number): void => void isHidden.fill(1, starts[start], starts[end]);
    findForms(view.text, forms, hide);
    findShort(view.text, values, hide);
    for (const url of urls)
      for (let at = view.text.indexOf(url); at >= 0; at = view.text.indexOf(url, at + url.length))
        hide(at, at + url.length);
    const decoded = decodeView(view);
    if (decoded.text === view.text) break;
    view = decoded;
  }
  showNames(text, [...publicNames, ...ordinaryWordsOf(values)], isHidden);
  return text.replaceAll(/./g, (char, at: number) => {
    if (isHidden[at] === 0) return char;
    return isHidden[at - 1] === 1 && text[at - 1] !== '\n' ? '' : HIDDEN;
  });
}

/** It also hides what looks like a secret. The node that has named `publicNames` knows no secret of a .env file. */
export const hideValues = (
  output: string,
  values: readonly EnvVariable[],
  publicNames: readonly string[] = [],
): string => new Redactor().redact(hideGivenValues(output, values, withoutSecretWords(publicNames, values)));
