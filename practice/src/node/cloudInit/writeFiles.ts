import { decodeContent } from '../boot/applyCloudConfig';
import type { FileTree } from '../files/tree';
import { hasGroup, hasUser } from './accounts';
import type { CloudInitFile } from './config';
import { SimulatedError } from '../../unexpected';

/**
 * cc_write_files: before the users are made, so only `defer` may name one of them as owner.
 * @throws Error at the first that can't be written; those after it are not tried.
 */
export function writeFiles(tree: FileTree, files: readonly CloudInitFile[]): void {
  for (const file of files) {
    const [owner = 'root', group = owner] = (file.owner ?? 'root:root').split(':');
    const content = decodeContent(file);
    const before = file.append === true ? (tree.text(file.path) ?? '') : '';
    const text = before === '' || typeof content !== 'string' ? content : before + content;
    tree.write(file.path, text, { mode: modeOf(file.permissions) });
    if (!hasUser(tree, owner) || !hasGroup(tree, group)) {
      throw new SimulatedError(`Unknown user or group: ${file.owner ?? ''}`);
    }
    tree.change(file.path, 'chown', { owner });
  }
}

function modeOf(given: string | number | null | undefined): number {
  const mode = typeof given === 'number' ? given : Number.parseInt(given ?? '0644', 8);
  return Number.isNaN(mode) ? 0o644 : mode;
}
