/** Only the release list and a run of a part or a suite have the long form, with the slowest checks. */
export const IS_LONG = process.env['DEIS_TEST_SHORT'] !== '1';

/** `npm test` runs the quick form, which has fewer repetitions than the short form of CI. */
export const IS_QUICK = process.env['DEIS_TEST_QUICK'] === '1';

/** All of these like cases, or in the quick form the first and then each `step`th. */
export const sample = <T>(cases: readonly T[], step: number): T[] =>
  cases.filter((_, index) => !IS_QUICK || index % step === 0);

/** The options of a slow test or group that the quick form skips. */
export const LEFT_TO_CI = { skip: IS_QUICK && 'slow, so npm test leaves it to CI' };
