import { rule } from './rule';

/** Installers of git's hooks complain of the missing repository too, but a build survives that. */
export const lacksGitHistory = rule(
  [/Command failed[\w ]{0,30}: git (?:rev-parse|rev-list|describe|log|show)\b/, /fatal: not a git repository.{0,100}$/],
  (_found, { step }) =>
    step && {
      cause: 'The build asks git about the project, but a build has no git history.',
      nextStep:
        'Read the commit from the environment variable SOURCE_VERSION instead. Unless it was generated for Node, the Dockerfile needs "ARG SOURCE_VERSION" before that step.',
    },
  'end',
);
