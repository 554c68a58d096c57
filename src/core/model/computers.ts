/** The computers that manage one cluster. */

const MAX_COMPUTER_NAME = 64;
/** How long the cluster stays reserved for a computer that no longer answers. */
export const LEASE_MINUTES = 3;

const FORBIDDEN = /[^\p{L}\p{M}\p{N} ._@'’,:()-]/gu;

export function computerNameProblem(name: string): string | undefined {
  if (name.trim() === '') return 'Enter a name for this computer.';
  if (name.length > MAX_COMPUTER_NAME)
    return `The name has ${name.length} characters, but the limit is ${MAX_COMPUTER_NAME}.`;
  return name.search(FORBIDDEN) < 0 ? undefined : "A name may have letters, digits, spaces and . _ - @ ' , : ( ) only.";
}

/** Makes any text a valid name. */
export const toComputerName = (text: string): string => text.slice(0, MAX_COMPUTER_NAME).replaceAll(FORBIDDEN, '-');

/** Who holds the cluster's lease, and for what. */
export interface Work {
  readonly computer: string;
  /** The title of a command, such as `Replace Node for shop-2`. */
  readonly command: string;
}

export const describeWork = ({ computer, command }: Work): string => `${computer} is running ${command}.`;

export const describeBusyCluster = (work: Work): string =>
  `The cluster is busy: ${describeWork(work)} Try again when that has finished. If that computer has stopped, the cluster is free within ${LEASE_MINUTES} minutes.`;
