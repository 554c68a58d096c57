/** Tells the frames of an app's own code from those of its runtime and its libraries. */

/** Runtimes, installed packages and launchers. */
const FOREIGN =
  /^(?:<|node:|internal\/|native|runtime\/)|(?:site|dist)-packages\/|\/lib\/(?:python\d|ruby\/)|node_modules\/|(?:^|\/)vendor\/|\/bin\/[^./]{1,80}$|\/go\/(?:src|pkg)\/|@v\d|\/gems\/|^\/rustc\/|cargo\/registry\/|\b(?:manage\.py|artisan)$/;

/** `place` is a file, with or without its line. */
export const isOwn = (place: string): boolean => !FOREIGN.test(place.replace(/:\d{1,7}$/, ''));

/** The class with its method, the place, and what Logback adds about the class's origin. */
const JAVA_FRAME =
  /^\s{1,40}at (?:\S{1,100}\/)?([\w$.<>]{1,300})\((?:([\w$]{1,100}\.\w{1,10}:\d{1,7})|Native Method|Unknown Source|<generated>)\)(.{0,200})/;
const JAVA_LAUNCHER = /launch|bootstrap|EntryPoint|\.jar/i;
const PLACE = /([^\s"()]{1,300}?)(?::(\d{1,7})|", line (\d{1,7})|\((\d{1,7})\))/;

/**
 * Gives the place of a frame among `lines`, if it is the app's own. A frame of Java names no folder, so it counts only if its class is in
 * the package of the app's `main`, or in no library's archive.
 */
export function ownPlacesIn(lines: readonly string[]): (frame: string) => string | undefined {
  const main = lines
    .map((line) => (line.includes('.main(') && !JAVA_LAUNCHER.test(line) ? JAVA_FRAME.exec(line)?.[1] : undefined))
    .find((call) => call !== undefined);
  const ownPackage = main?.replace(/(?:(?<=\.)[^.]+\.)?main$/, '');
  return (frame) => {
    const [, call, inJava, origin = ''] = JAVA_FRAME.exec(frame) ?? [];
    if (call !== undefined)
      return (ownPackage !== undefined && call.startsWith(ownPackage)) || /\[(?:classes)?!?\/:/.test(origin)
        ? inJava
        : undefined;
    const [, file, ...numbers] = PLACE.exec(frame.slice(0, 600)) ?? [];
    return file !== undefined && isOwn(file) ? `${file}:${numbers.join('')}` : undefined;
  };
}
