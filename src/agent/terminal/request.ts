/** All that a key which may operate apps can ask of the agent. None of these names is passed on to the requests of the extension. */
import * as v from 'valibot';
import { additionalNameProblem } from '../../core/model/data/databaseNames';
import { AppDomain, Command, STREAMS } from '../../protocol';
import { OpenPaths } from '../../protocol/apps/modes';
import { configKeyProblem, LIMITS } from '../../protocol/rules';
import { AppName, integer, text, validatedText } from '../../protocol/schemas';
import { TtySize } from '../apps/containers/ttyInput';
import { Consent } from '../../protocol/gate';

const key = { fingerprint: text(100) };
/** Without `app`, the cluster must have only one. */
const ofApp = { ...key, app: v.optional(AppName) };
const flag = v.optional(v.boolean(), false);
const ofChange = { ...ofApp, consent: v.optional(Consent) };
const ofRelease = { ...ofChange, skipReleaseCommand: flag };
/** That of an additional database. */
const name = v.optional(validatedText(additionalNameProblem));

export const TerminalRequest = v.variant('command', [
  v.object({ command: v.literal('apps'), ...key, json: flag }),
  v.object({ command: v.literal('info'), ...ofApp, json: flag }),
  v.object({ command: v.literal('releases'), ...ofApp, json: flag }),
  v.object({
    command: v.literal('logs'),
    ...ofApp,
    lines: integer(0, LIMITS.logLines),
    since: v.optional(v.number()),
    follow: flag,
  }),
  v.object({
    command: v.literal('rollback'),
    ...ofRelease,
    version: STREAMS.rollBack.input.entries.version,
    restoreVariables: flag,
  }),
  v.object({ command: v.literal('ps:scale'), ...ofChange, counts: STREAMS.scale.input.entries.counts }),
  v.object({ command: v.literal('ps:restart'), ...ofChange, type: STREAMS.restart.input.entries.type }),
  /** The text of an .env file follows the request. */
  v.object({ command: v.literal('config:set'), ...ofRelease }),
  v.object({ command: v.literal('config:unset'), ...ofRelease, names: v.array(validatedText(configKeyProblem)) }),
  v.object({ command: v.literal('config:export'), ...ofApp }),
  v.object({ command: v.literal('domains:add'), ...ofApp, domain: AppDomain }),
  v.object({ command: v.literal('domains:remove'), ...ofApp, domain: AppDomain }),
  /** The certificate, its chain and its key follow the request. */
  v.object({ command: v.literal('certs:add'), ...ofApp }),
  v.object({ command: v.literal('certs:remove'), ...ofApp, domain: v.optional(AppDomain) }),
  v.object({ command: v.literal('password:on'), ...ofApp, open: OpenPaths }),
  v.object({ command: v.literal('password:off'), ...ofApp }),
  v.object({ command: v.literal('jobs:on'), ...ofApp }),
  v.object({ command: v.literal('jobs:off'), ...ofChange }),
  /** With `hasPage`, the page follows the request. */
  v.object({ command: v.literal('maintenance:on'), ...ofChange, hasPage: flag }),
  v.object({ command: v.literal('maintenance:off'), ...ofApp }),
  /** The input follows the request. Without `raw`, it is only noticed. */
  v.object({ command: v.literal('run'), ...ofApp, line: Command, raw: flag }),
  /** Lines of `TtyInput` follow the request. */
  v.object({ command: v.literal('console'), ...ofApp, line: v.optional(Command), size: TtySize }),
  /** The same. Without `size`, SQL follows. */
  v.object({ command: v.literal('pg:psql'), ...ofApp, name, size: v.optional(TtySize) }),
  v.object({ command: v.literal('pg:dump'), ...ofApp, name }),
  /** The dump follows the request. */
  v.object({
    command: v.literal('pg:restore'),
    ...ofChange,
    app: AppName,
    name,
    allowMissing: flag,
  }),
]);
export type TerminalRequest = v.InferOutput<typeof TerminalRequest>;
export type CommandName = TerminalRequest['command'];
export type RequestOf<Name extends CommandName> = Extract<TerminalRequest, { command: Name }>;

/** `lines` go to stdout. */
export const TerminalResult = v.object({ lines: v.array(v.string()), exitCode: v.optional(v.number()) });
export type TerminalResult = v.InferOutput<typeof TerminalResult>;
