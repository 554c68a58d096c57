/** New code may rely on an access restriction in its file, so it must not go live until that restriction is applied. It does no I/O. */
import { APP_FILE } from '../../model/apps/appFile';
import { refuse } from '../../model/apps/appRules';
import type { AppSettings } from '../../model/apps/appSettings';
import type { NamedApp } from './appFile';
import { compareApp } from './compare';
import { describeChange } from './describe';
import type { LiveApp } from './fields';
import { closedBy } from './risks';

/** An app whose lines a deploy does not apply. */
export interface UnappliedApp {
  readonly declared: NamedApp;
  readonly live: LiveApp;
}

/** Whether visitors reach `target` through an app with these settings. */
export const isInFrontOf = ({ isPrivate, paths }: AppSettings, target: string): boolean =>
  !isPrivate && paths.some(({ app }) => app === target);

/** The changes of these apps that would restrict access to `target`, or to an app in front of it. */
export const describeUnappliedRestrictions = (
  target: string,
  named: readonly NamedApp[],
  unapplied: readonly UnappliedApp[],
): string[] =>
  unapplied
    .filter(({ declared, live }) => declared.name === target || isInFrontOf(live.settings, target))
    .flatMap(({ declared, live }) =>
      compareApp({ declared, named, fillIn: (text) => text }, live)
        .filter((each) => {
          const closed = closedBy(declared.name, each);
          return closed !== undefined && (closed === target || [closed, target].includes(declared.name));
        })
        .map((each) => `${declared.name}: ${describeChange(each)}`),
    );

/** For a deploy of only one app of a site. @throws ClusterError invalidInput */
export function refuseUnappliedRestrictions(
  target: string,
  named: readonly NamedApp[],
  unapplied: readonly UnappliedApp[],
): void {
  const restrictions = describeUnappliedRestrictions(target, named, unapplied);
  if (restrictions.length === 0) return;
  refuse(
    `Nothing was built, because ${APP_FILE} takes access away, which this deploy of ${target} would not apply: ${restrictions.join('; ')}. Deploy the whole folder as ${named[0]?.name ?? target} once.`,
  );
}
