import { portProblem, type ExposedPorts } from '../../core/deploy/dockerfile/exposedPorts';
import type { AppRules } from '../../core/model/apps/appRules';
import type { Services } from '../calls/services';
import { showInputBox } from '../dialogs';
import { list } from '../words';

/** An answer stays valid while the Dockerfile exposes the same ports. */
interface Answer {
  readonly exposed: string;
  /** Absent: the port of the base image. */
  readonly port?: number;
}

const MAX_NAMED = 8;

/** The port for a Dockerfile that does not expose exactly one: the last answer, or a new one. Undefined: cancelled. */
export async function settlePort(
  services: Services,
  rules: AppRules,
  folder: string,
  { asksAgain = false, dockerfile }: { readonly asksAgain?: boolean; readonly dockerfile?: string | undefined } = {},
): Promise<{ readonly port?: number } | undefined> {
  const ports = await (await services.operator.get()).deploys.readPorts(folder, rules, dockerfile);
  if (ports === undefined || ports.port !== undefined) return {};
  const { workspaceState } = services.context;
  const key = `deploy.port:${folder}${dockerfile === undefined ? '' : `/${dockerfile}`}`;
  const exposed = ports.exposed.join(' ');
  const stored = workspaceState.get<Answer>(key);
  const known = stored?.exposed === exposed ? stored : undefined;
  if (known !== undefined && !asksAgain) return known.port === undefined ? {} : { port: known.port };
  const given = await ask(ports, known?.port ?? ports.likely);
  if (given === undefined) return undefined;
  const answer = given === '' ? {} : { port: Number(given) };
  await workspaceState.update(key, { exposed, ...answer });
  return answer;
}

async function ask({ exposed }: ExposedPorts, suggested: number | undefined): Promise<string | undefined> {
  const hasNone = exposed.length === 0;
  const given = await showInputBox({
    title: 'On which port does the app listen?',
    prompt: hasNone
      ? 'The Dockerfile has no EXPOSE. Leave this empty if its base image exposes the port. The answer is remembered.'
      : `The Dockerfile exposes ${list(exposed.slice(0, MAX_NAMED))}, and the routers need one TCP port. The answer is remembered.`,
    value: String(suggested ?? ''),
    ignoreFocusOut: true,
    validateInput: (value) => (hasNone && value.trim() === '' ? undefined : portProblem(value.trim())),
  });
  return given?.trim();
}
