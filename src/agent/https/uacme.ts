/** Debian's ACME client. Each run gets a new folder in memory, so no node keeps a state of its own. */
import { createHash, createPublicKey, generateKeyPairSync } from 'node:crypto';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import * as v from 'valibot';
import { AgentError } from '../errors';
import { replaceFile, RUN_FOLDER } from '../system/files';
import { runProgram } from '../system/program';
import { MINUTE, SECOND, within } from '../system/timing';

/** The routers compute the answer to a challenge, so the hook only chooses its type. */
export const ACME_HOOK = {
  path: '/usr/local/lib/deis/acme-hook',
  text: '#!/bin/sh\n[ "$2" = http-01 ]\n',
  mode: 0o755,
};

const KEPT_LINES = 300;
const MAX_MESSAGE = 500;
const RATE_LIMIT_MS = 60 * MINUTE;
/** Let's Encrypt's longest limits last a week. */
const LONGEST_WAIT_MS = 8 * 24 * 60 * MINUTE;

export interface Account {
  readonly directory: string;
  /** The private key, as PEM. */
  readonly key: string;
}

export class AcmeFailure extends AgentError {
  constructor(
    message: string,
    /** The certificate authority itself refused the order. */
    readonly isRefused = false,
    readonly notBefore?: number,
  ) {
    // eslint-disable-next-line local/no-reading-messages -- it only removes control characters from the authority's words
    super('failed', message.replace(/\p{Cc}/gu, ' ').slice(0, MAX_MESSAGE));
  }
}

export const newAccountKey = (): string =>
  generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'sec1', format: 'pem' }).toString();

/** RFC 7638. */
export function thumbprintOf(key: string): string {
  const { crv, kty, x, y } = createPublicKey(key).export({ format: 'jwk' });
  return createHash('sha256').update(JSON.stringify({ crv, kty, x, y })).digest('base64url');
}

const Problem = v.pipe(v.string(), v.parseJson(), v.object({ type: v.string(), detail: v.optional(v.string()) }));

/** Reads what uacme has printed with `-vvv`, which alone shows the headers of replies. */
export function explainFailure(output: string, now: number): AcmeFailure {
  const reported = [...output.matchAll(/reported the following error:\n(\{\n.*?\n\})/gs)].at(-1)?.[1];
  const problem = v.safeParse(Problem, reported);
  const headers = output.split('HTTP headers').at(-1) ?? '';
  // A successful reply has the header to pace the polling, also if it reports a failed validation.
  const retryAfter = /^HTTP\/\S+ 2\d\d/m.test(headers)
    ? ''
    : (/^retry-after: *(.+)$/im.exec(headers)?.[1]?.trim() ?? '');
  const asked = /^\d+$/.test(retryAfter) ? now + Number(retryAfter) * SECOND : Date.parse(retryAfter);
  const notBefore = Number.isNaN(asked) ? undefined : Math.min(asked, now + LONGEST_WAIT_MS);
  if (!problem.success) {
    const cause = /^uacme: curl_\w+: \w+ \S+ failed: (.+)$/m.exec(output) ?? /^uacme: (.+)\n*$(?!\n)/m.exec(output);
    return new AcmeFailure(`No usable answer from the certificate authority: ${cause?.[1] ?? ''}`, false, notBefore);
  }
  const type = problem.output.type.split(':').at(-1) ?? '';
  return new AcmeFailure(
    `The certificate authority says: ${problem.output.detail ?? 'no'} (${type})`,
    !['badNonce', 'serverInternal'].includes(type),
    notBefore ?? (type === 'rateLimited' ? now + RATE_LIMIT_MS : undefined),
  );
}

/** Resolves with the output if uacme succeeds, or prints what is `expected`. */
type Uacme = (words: readonly string[], ...expected: RegExp[]) => Promise<string>;

async function withUacme<T>(
  { directory, key }: Account,
  { ms, signal }: { readonly ms: number; readonly signal: AbortSignal },
  work: (uacme: Uacme, folder: string) => Promise<T>,
): Promise<T> {
  const folder = await mkdtemp(`${RUN_FOLDER}/acme-`);
  const late = new AcmeFailure(`The request to the certificate authority timed out after ${ms / SECOND} s.`);
  try {
    await replaceFile(`${folder}/private/key.pem`, key, 0o600);
    return await within({ ms, late, signal }, (until) =>
      work(async (words, ...expected) => {
        const lines: string[] = [];
        const onLine = (line: string): void => {
          if (lines.push(line) > KEPT_LINES) lines.shift();
        };
        const command = ['uacme', '-vvv', '--confdir', folder, '--acme-url', directory, ...words];
        const code = await runProgram(command, { signal: until, onLine }).catch((error: unknown) => {
          if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
          throw new AgentError('incompatible', 'A node lacks the package uacme. Run Repair Cluster.');
        });
        const output = lines.join('\n');
        if (code === 0 || expected.some((pattern) => pattern.test(output))) return output;
        throw explainFailure(output, Date.now());
      }, folder),
    );
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

const CALL_MS = 20 * SECOND;
const TERMS = /^uacme: type 'y' to accept the terms at (\S{1,500})$/m;
const HAS_ACCOUNT = /^uacme: Account already exists/m;
const NO_ACCOUNT = /^uacme: no account associated/m;
/**
 * Before 1.8, uacme gives up at a challenge without a token, such as dns-persist-01, if it is listed before http-01. Let's Encrypt
 * shuffles the list for each request. It also reuses the open order, so another run counts against no limit of orders or failures.
 */
const UNKNOWN_CHALLENGE = /^uacme: failed to parse challenge/m;
const ISSUE_RUNS = 20;

/** uacme names the terms, and stops because it gets no answer. */
export const readTerms = (directory: string, signal: AbortSignal): Promise<string | undefined> =>
  withUacme(
    { directory, key: newAccountKey() },
    { ms: CALL_MS, signal },
    async (uacme) => TERMS.exec(await uacme(['new'], TERMS))?.[1],
  );

/** Accepts the terms. An account that exists gets the new address. */
export const register = (account: Account, email: string | undefined, signal: AbortSignal): Promise<void> =>
  withUacme(account, { ms: CALL_MS, signal }, async (uacme) => {
    const contact = email === undefined ? [] : [email];
    if (HAS_ACCOUNT.test(await uacme(['--yes', 'new', ...contact], HAS_ACCOUNT))) await uacme(['update', ...contact]);
  });

async function issue(uacme: Uacme, domain: string): Promise<void> {
  const words = ['--type', 'EC', '--hook', ACME_HOOK.path, 'issue', domain];
  for (let run = 1; run <= ISSUE_RUNS; run++) {
    const output = await uacme(words, UNKNOWN_CHALLENGE, ...(run === 1 ? [NO_ACCOUNT] : []));
    // The setup makes no account, and test authorities forget theirs.
    if (NO_ACCOUNT.test(output)) await uacme(['--yes', 'new'], HAS_ACCOUNT);
    else if (!UNKNOWN_CHALLENGE.test(output)) return;
  }
  throw new AcmeFailure(
    "The certificate authority always begins with a challenge that Debian's uacme can't read. Use another authority, or install uacme from Debian's backports on the nodes",
  );
}

/** Resolves with the chain and a new key, as one PEM text. */
export const order = (account: Account, domain: string, ms: number): Promise<string> =>
  withUacme(account, { ms, signal: new AbortController().signal }, async (uacme, folder) => {
    await issue(uacme, domain);
    const files = [`${folder}/${domain}/cert.pem`, `${folder}/private/${domain}/key.pem`];
    return (await Promise.all(files.map((file) => readFile(file, 'utf8')))).join('\n');
  });
