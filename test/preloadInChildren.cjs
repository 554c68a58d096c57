const { ChildProcess } = require('node:child_process');
const path = require('node:path');

/** Makes each Node that this process starts load the file first. NODE_OPTIONS can't do that, because VS Code and the extension drop it. */
module.exports = function preloadInChildren(file) {
  const { spawn } = ChildProcess.prototype;
  ChildProcess.prototype.spawn = function (options) {
    if (path.parse(options.file).name === 'node') options.args.splice(1, 0, `--require=${file}`);
    return spawn.call(this, options);
  };
};
