/** Only the release list and a run of a part or a suite have the long form, with the slowest checks. */
export const IS_LONG = process.env['DEIS_TEST_SHORT'] !== '1';
