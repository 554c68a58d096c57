/** What is not hidden in an app's output, because it is no secret and hiding it would make a log unreadable. */
import type { EnvVariable } from '../../../core/hiding/hideValues';
import { withoutSecretWords } from '../../../core/hiding/ordinaryWords';
import { showsSecret } from '../../../core/hiding/showsSecret';
import { fieldId, ifSaved } from '../../../core/model/apps/appFile';
import { urlsOf, type Linked } from '../../cluster/databaseLinks';
import type { ReleaseData } from '../../cluster/releaseRecord';

/** The arguments of `hideGivenValues`. */
export interface Hiding {
  readonly values: [name: string, value: string][];
  readonly publicNames: string[];
}

/** Leaves out each value that is the text of its line in the release's deis.jsonc. A line with a reference differs from its value. */
export const withoutPlainValues = (values: readonly EnvVariable[], { build }: ReleaseData): Hiding['values'] =>
  values.flatMap(([name, value]) =>
    ifSaved(build?.record)?.fields[fieldId('value', name)] === value && !showsSecret([name, value])
      ? []
      : [[name, value]],
  );

/** The port and the name, also with what a message about a connection has around them. In a whole URL, they stay hidden. */
function namesOfDatabase(url: string): string[] {
  const { host, port, pathname } = new URL(url);
  return [port, pathname.slice(1), host, `:${port}${pathname}`, host + pathname];
}

export function hidingOf(
  app: Linked & { readonly name: string },
  data: ReleaseData,
  all: readonly EnvVariable[],
): Hiding {
  const values = withoutPlainValues(all, data);
  const isSecret = (text: string): boolean => values.some((each) => each[1] === text && showsSecret(each));
  const ofDatabases = [...urlsOf(app).values()].flatMap(namesOfDatabase).filter((text) => !isSecret(text));
  // The app's name is often that of its database, and the start of its paths.
  return { values, publicNames: [...ofDatabases, ...withoutSecretWords([app.name, `/${app.name}`], values)] };
}
