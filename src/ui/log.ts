import type * as vscode from 'vscode';
import type { Log } from '../core/ports/log';
import { type Redactor } from '../core/model/redact';
import { redactingLog } from './redactingLog';

/** The log for core and adapters. The redactor removes secrets from every line. */
export function createLog(channel: vscode.LogOutputChannel, redactor: Redactor): Log {
  const plain: Log = {
    debug: (message) => channel.debug(message),
    info: (message) => channel.info(message),
    warn: (message) => channel.warn(message),
    error: (message) => channel.error(message),
  };
  return redactingLog(plain, redactor);
}
