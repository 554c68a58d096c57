/** The one walk through a project's folders. It goes level by level, and says where it has stopped. */

interface Listed {
  /** Empty if there is no such folder. */
  list(folder: string): Promise<readonly string[]>;
}

export interface WalkRules {
  readonly limits: { readonly folders: number; readonly depth?: number };
  /** The folders in which it begins, each with a slash at its end. Absent: the top. */
  readonly from?: readonly string[];
  /** Whether it looks into this entry of `parent`, which may also be a file. */
  readonly enters: (name: string, parent: string) => boolean;
  /** A folder with these entries is left out as a whole. */
  readonly skips?: (folder: string, names: readonly string[]) => boolean;
}

export interface Walked {
  /** The paths of all entries that it has seen. */
  readonly names: string[];
  /** The folders that it has not looked into because of a limit. */
  readonly tooDeep: string[];
  readonly tooMany: string[];
}

export async function walk(project: Listed, { limits, from = [''], enters, skips }: WalkRules): Promise<Walked> {
  const found: Walked = { names: [], tooDeep: [], tooMany: [] };
  const waiting = [...from];
  for (const parent of waiting) {
    const inside = await project.list(parent);
    if (skips?.(parent, inside) === true) continue;
    for (const name of inside) {
      found.names.push(parent + name);
      if (!enters(name, parent)) continue;
      const folder = `${parent}${name}/`;
      if (parent.split('/').length > (limits.depth ?? Infinity)) found.tooDeep.push(folder);
      else if (waiting.length >= limits.folders) found.tooMany.push(folder);
      else waiting.push(folder);
    }
  }
  return found;
}
