/** An app that is not root can't make a folder at the top of the file system, so the image makes those that its code names. */
import type { Code } from '../../core/deploy/project/facts/code';

const WRITES =
  /open\(|mkdir|makedirs|Path\(|connect\(|Handler\(|sqlite:|(?:root|dir|folder|path|file|filename|location)\w{0,9}["']? ?[=:,]/i;
const IS_ADDRESS = /url|route|cookie|redirect|request\.|^\s*@/i;
const TOP_FOLDER = /(?:["']|sqlite:\/\/\/)\/([a-z][\w-]{0,40})(?=[/"'])/g;
/** These exist already. */
const OF_THE_IMAGE =
  'app bin boot data dev etc home lib lib64 media mnt opt proc root run sbin srv sys tmp usr var'.split(' ');
const MAX_FOLDERS = 10;

export function findTopFolders({ texts }: Code): string[] {
  const names = [...texts]
    .flatMap(([file, text]) => (file.endsWith('.py') ? text.split('\n') : []))
    .map((line) => line.slice(0, 300))
    .filter((line) => WRITES.test(line) && (line.includes('sqlite:') || !IS_ADDRESS.test(line)))
    .flatMap((line) => [...line.matchAll(TOP_FOLDER)].map(([, name = '']) => name));
  return [...new Set(names)]
    .filter((name) => !OF_THE_IMAGE.includes(name))
    .slice(0, MAX_FOLDERS)
    .map((name) => `/${name}`);
}
