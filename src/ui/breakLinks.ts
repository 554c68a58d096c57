const ADDRESS_OR_OTHER_LINK = /(\[(https?:\/\/[^\s()[\]]+)\]\(\2\))|\]\(/g;

/**
 * In notifications and input boxes, VS Code shows `[text](command:…)` as a link that runs the command. Our texts quote builds, apps,
 * servers and file names, so a space is put into every link. Only a link whose text is its own web address is kept.
 */
export function breakLinks(text: string): string;
export function breakLinks(text: string | undefined): string | undefined;
export function breakLinks(text: string | undefined): string | undefined {
  return text?.replace(ADDRESS_OR_OTHER_LINK, (_, address: string | undefined) => address ?? '] (');
}

/** Punctuation at the end belongs to the sentence. */
const LINK_OR_ADDRESS = /\[(https?:\/\/[^\s()[\]]+)\]\(\1\)|\b(https?:\/\/[^\s()[\]<>"'`]*[^\s()[\]<>"'`.,;:!?])/g;
/** A user name before the host, or characters outside ASCII, could disguise where an address leads. */
const PLAIN_ADDRESS = /^https?:\/\/[\w.-]+(?::\d+)?(?:[/?#][!-~]*)?$/;

/** Turns web addresses into links. `breakLinks` runs last, so the result has no other kind of link. */
export const linkAddresses = (text: string): string =>
  breakLinks(
    text.replace(LINK_OR_ADDRESS, (found, _, address: string | undefined) =>
      address !== undefined && PLAIN_ADDRESS.test(address) ? `[${address}](${address})` : found,
    ),
  );
