/** `npm test` and CI run the short form, which leaves out the slowest checks. */
export const IS_LONG = process.env['DEIS_TEST_SHORT'] !== '1';
