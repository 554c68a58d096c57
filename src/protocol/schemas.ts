/** The building blocks that all parts of the protocol share. */
import * as v from 'valibot';
import { appNameProblem } from './rules';

export const validatedText = (findProblem: (text: string) => string | undefined) =>
  v.pipe(
    v.string(),
    v.check(
      (text) => findProblem(text) === undefined,
      ({ input }) => findProblem(input) ?? '',
    ),
  );
export const integer = (min: number, max: number) => v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max));
export const text = (max: number) => v.pipe(v.string(), v.maxLength(max));

export const AppName = validatedText(appNameProblem);
export const Address = v.pipe(v.string(), v.ipv4());
export const Nothing = v.object({});
export const OfApp = v.object({ app: AppName });
