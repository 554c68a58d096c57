import { stripColours } from '../../core/parse/lines';

/** A line for the user's terminal, which an app or a build must not control. That includes the marks that turn text around. */
export const asPlainLine = (text: string): string =>
  stripColours(text).replaceAll(/[^\P{Cc}\t]|\p{Bidi_Control}/gu, ' ');
