/** Runs a container with a terminal whose user is at the other end of a stream. */
import * as v from 'valibot';
import { callDocker, openDocker, readDocker } from '../../docker/api';
import { jsonLines } from '../../system/lines';
import { MINUTE } from '../../system/timing';
import { reportIfUnexpected } from '../../system/unexpected';
import { attach, type Attachment, type Start } from './attach';
import { withOwnContainer, type Create } from './oneOff';
import { TtyInput, type TtySize } from './ttyInput';
import { inFrames } from './wholeInput';

/** Docker always has keys that detach, and holds back the first one. That would be Ctrl+P, which prompts need. */
const DETACH_KEYS = 'ctrl-@,ctrl-^,ctrl-_,ctrl-],ctrl-@';

/** Docker's command line wants a terminal of its own, so this uses the API. After the head of its reply, the socket carries both ways. */
const startWithTty: Start = async (id, { signal, stdin, onData }) => {
  const path = `/containers/${id}`;
  const waiting = { method: 'POST', idleMs: 0, signal } as const;
  const query = { stream: true, stdin: true, stdout: true, stderr: true, detachKeys: DETACH_KEYS };
  const output = await openDocker(`${path}/attach`, { ...waiting, query });
  const { socket } = output;
  const passInput = async (input: AsyncIterable<Buffer>): Promise<void> => {
    for await (const line of jsonLines(input)) {
      const next = v.parse(TtyInput, line);
      if ('keys' in next) await new Promise((resolve) => socket.write(next.keys, 'base64', resolve));
      else await callDocker(`${path}/resize`, { query: { h: next.rows, w: next.columns } }).catch(reportIfUnexpected);
    }
  };
  const passOutput = async (): Promise<void> => {
    for await (const chunk of output) await onData(chunk as Buffer);
  };
  // A key that is typed while the command ends breaks the socket.
  const passed = passOutput().catch(reportIfUnexpected);
  try {
    await callDocker(`${path}/start`, { idleMs: MINUTE, signal });
    if (stdin !== undefined) passInput(stdin).catch(reportIfUnexpected);
    await passed;
    return (await readDocker(v.object({ StatusCode: v.number() }), `${path}/wait`, waiting)).StatusCode;
  } finally {
    output.destroy();
  }
};

/** Resolves with the exit code. Without `size`, the command gets no terminal, and `stdin` is its plain input. */
export function runPrompt(
  create: Create,
  entrypoint: readonly string[],
  size: TtySize | undefined,
  attachment: Required<Attachment>,
): Promise<number> {
  if (size === undefined)
    return withOwnContainer(create, { entrypoint, input: 'pipe', hostConfig: {} }, (id) =>
      attach(id, { ...attachment, stdin: inFrames(attachment.stdin) }),
    );
  const hostConfig = { ConsoleSize: [size.rows, size.columns] };
  return withOwnContainer(create, { entrypoint, input: 'terminal', hostConfig }, (id) =>
    attach(id, attachment, startWithTty),
  );
}
