/** Why a variable is asked for, or stays unset. */

export const QUESTIONS = {
  keyOfData: 'Existing data may be readable only with the key that it was written with',
  isOwn: 'The app has an override, which this file does not show',
  noValue: 'The project has no usable value for it',
  defaultInCode: 'Without it, the app uses the default in its code, which everyone who can read the code knows',
  inRepository: 'Its value is in the repository, and so is no secret',
  apiAddress: 'It is the address at which the front end calls its API',
  localhost: "Without it, the front end calls localhost, which is each visitor's own computer",
  optionalSecret: 'The code reads this secret. Without it, the code that needs it fails or uses a default',
  engine: 'It selects the kind of database, so it needs the value that means PostgreSQL to this app',
};

export const UNSET = {
  unreachable: 'Variables that point to localhost or to a service that is left out',
  forDevelopment: 'Variables for development',
  invalidName: 'Variables whose names are not valid',
  empty: 'Variables that have no value, and stay unset. If the app needs one, set it with Set App Configuration',
};
