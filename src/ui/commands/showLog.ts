import type { Command } from '../calls/command';

export const showLog: Command = ({ channel }) => {
  channel.show();
  return Promise.resolve();
};
