import { describeKeptPort } from '../../core/deploy/file/withoutFile';
import { joinNames } from '../../core/model/format';

interface OfDockerfile {
  readonly port: number | undefined;
  readonly exposed: readonly string[];
}

/** The port that the commit's deis.jsonc names, or the one that an app without that file has to keep. */
interface OfService {
  readonly named?: number | undefined;
  readonly kept?: number | undefined;
}

/** The port of a pushed release. Undefined: the image decides. */
export function choosePort(
  app: string,
  { port, exposed }: OfDockerfile,
  { named, kept }: OfService,
  warn: (text: string) => void,
): number | undefined {
  if (named === undefined && kept !== undefined && port !== undefined && kept !== port)
    warn(describeKeptPort(app, kept, port));
  const chosen = named ?? kept ?? port;
  // The editor asks for the port in this case.
  if (chosen === undefined && exposed.filter((word) => !word.endsWith('/udp')).length > 1)
    warn(
      `The Dockerfile exposes ${joinNames(exposed, 5)}, but the routers use only one port. Choose it with ENV PORT in the Dockerfile, unless the app's configuration sets PORT.`,
    );
  return chosen;
}
