import { parse } from 'just-bash';

const MAX_SCRIPTS = 500;
const MAX_LENGTH = 20_000;
/** Units and probes run the same scripts again and again. */
const wellFormed = new Set<string>();

/** @throws the parser's error */
export function checkSyntax(script: string): void {
  if (wellFormed.has(script)) return;
  parse(script);
  if (wellFormed.size === MAX_SCRIPTS) wellFormed.clear();
  if (script.length <= MAX_LENGTH) wellFormed.add(script);
}
