import { refuse } from '../../../core/model/apps/appRules';

const MAX_LENGTH = 255;
const TAG = /^\w[\w.-]*$/;
const MAX_TAG_LENGTH = 128;
const PART = /^[a-z0-9._-]+$/;
const PART_END = /^[._-]|[._-]$/;
const HOST = /^[a-zA-Z0-9.:-]+$/;

/** The first part of a name is a registry if it looks like a host. */
const isHost = (part: string): boolean => /[.:]/.test(part) || part === 'localhost';

function isImageName(name: string): boolean {
  const parts = name.split('/');
  const [last = '', tag] = (parts.pop() ?? '').split(/:(.*)/s);
  const [first = ''] = parts;
  const names = isHost(first) ? parts.slice(1) : parts;
  return (
    [...names, last].every((part) => PART.test(part) && !PART_END.test(part)) &&
    (!isHost(first) || HOST.test(first)) &&
    (tag === undefined || (TAG.test(tag) && tag.length <= MAX_TAG_LENGTH))
  );
}

/** Why the input is not the name of an image that the controller can release. */
export function imageProblem(given: string): string | undefined {
  const name = given.trim();
  if (name === '') return 'Enter the name of an image, such as nginx:1.17.';
  if (name.length > MAX_LENGTH) return `The name is too long: at most ${MAX_LENGTH} characters are allowed.`;
  if (/^https?:/i.test(name)) return 'Enter a name, not an address: nginx:1.17, or registry.example.com/team/app:2.';
  if (name.includes('@'))
    return 'The Deis controller does not accept a digest (@sha256:…). Use a tag, such as nginx:1.17.';
  return isImageName(name)
    ? undefined
    : `"${name.slice(0, 60)}" is not the name of an image, such as nginx:1.17 or team/app:2.`;
}

/** The name with its tag. @throws ClusterError invalidInput */
export function parseImageName(given: string): string {
  refuse(imageProblem(given));
  const name = given.trim();
  return /:[^/]+$/.test(name) ? name : `${name}:latest`;
}
