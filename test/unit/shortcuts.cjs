/** Loaded before the quick form of the unit tests, to save time that no test is about. CI and `npm run test:unit` run without it. */
const asyncHooks = require('node:async_hooks');
const crypto = require('node:crypto');
const fs = require('node:fs');
const { syncBuiltinESMExports } = require('node:module');

// Node's runner follows every promise, only to tell which test has caused an uncaught error. That takes a quarter of the time of a
// test in simulated time. Here it follows only the tests, and an uncaught error fails the run without the name of its test.
const { createHook } = asyncHooks;
asyncHooks.createHook = ({ init }) =>
  createHook({
    init(id, type, trigger, resource) {
      if (type === 'Test') init(id, type, trigger, resource);
    },
  });
require('node:test');
asyncHooks.createHook = createHook;

// A plan looks for hundreds of files, and handing each lookup to another thread costs more than the lookup.
fs.promises.realpath = async (file, options) => fs.realpathSync.native(file, options);

// The key of an access file is slow to derive on purpose.
const { scrypt } = crypto;
crypto.scrypt = (passphrase, salt, length, options, done) =>
  scrypt(passphrase, salt, length, { ...options, N: 2 }, done);

syncBuiltinESMExports();
