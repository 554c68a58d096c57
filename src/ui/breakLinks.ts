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
