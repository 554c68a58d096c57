/** Which Debian package has a missing program, header or library, and how to get it into a build. */
import type { BuildStep } from './rule';

type Table = readonly (readonly [names: RegExp, debianPackage: string])[];

/** The official images of Node and Python have these, unless they are slim. */
const IN_FULL_IMAGES: Table = [
  [/^(?:gcc|g\+\+|cc|c\+\+|make|[\w-]{1,30}-gnu-g(?:cc|\+\+)|(?:stdio|stdlib|limits|assert)\.h)$/, 'build-essential'],
  [/^python3?$/, 'python3'],
  [/^git$/, 'git'],
  [/^curl$/, 'curl'],
  [/^pkg-config$/, 'pkg-config'],
  [/^root certificates$/, 'ca-certificates'],
  [/^(?:pg_config|libpq-fe\.h|libpq)$/, 'libpq-dev'],
  [/^(?:mysql_config|mysql\.h|mysqlclient|mariadb_config)$/, 'default-libmysqlclient-dev'],
  [/^(?:ffi\.h|libffi)$/, 'libffi-dev'],
  [/^openssl\b/, 'libssl-dev'],
  [/^(?:zlib|zlib\.h)$/, 'zlib1g-dev'],
  [/^(?:jpeg|jpeglib\.h)$/, 'libjpeg-dev'],
  [/^lib(?:xml|xslt)/, 'libxslt1-dev'],
  [/^(?:curl-config|curl\/curl\.h)$/, 'libcurl4-openssl-dev'],
  [/^(?:krb5-config|krb5\.h|gssapi\/)/, 'libkrb5-dev'],
  [/^sqlite3\.h$/, 'libsqlite3-dev'],
  [/^(?:cairo|cairo\.h|pixman-1)$/, 'libcairo2-dev'],
];

const OTHERS: Table = [
  [/^graphviz\//, 'libgraphviz-dev'],
  [/^(?:lber|ldap)\.h$/, 'libldap-dev'],
  [/^sasl\//, 'libsasl2-dev'],
  [/^sql(?:ext)?\.h$/, 'unixodbc-dev'],
  [/^portaudio\.h$/, 'portaudio19-dev'],
  [/^alsa\//, 'libasound2-dev'],
  [/^gdal-config$/, 'libgdal-dev'],
  [/^librdkafka\//, 'librdkafka-dev'],
  [/^pangocairo$/, 'libpango1.0-dev'],
  [/^dbus-1$/, 'libdbus-1-dev'],
  [/^Python\.h$/, 'python3-dev'],
  [/^cmake$/, 'cmake'],
  [/^swig$/, 'swig'],
  [/^libpq\.so/, 'libpq5'],
  [/^libGL\.so/, 'libgl1'],
  [/^lib(?:glib|gthread|gobject)-2/, 'libglib2.0-0'],
  [/^libpango/, 'libpangoft2-1.0-0'],
  [/^libgomp\.so/, 'libgomp1'],
  [/^libmariadb\.so/, 'libmariadb3'],
  [/^libodbc\.so/, 'unixodbc'],
  [/^libmagic/, 'libmagic1'],
  [/^libssl\.so\.3/, 'openssl'],
];

const lookUp = (table: Table, name: string): string | undefined => table.find(([names]) => names.test(name))?.[1];

export const findDebianPackage = (name: string): string | undefined => lookUp([...IN_FULL_IMAGES, ...OTHERS], name);

/** Without a `step`, it is a running process that lacks it. */
export function adviseInstall(name: string, step: BuildStep | undefined): string {
  const known = findDebianPackage(name);
  // node-gyp asks for Python first, and for the compiler next.
  const packages = step !== undefined && known === 'python3' ? 'python3 and build-essential' : known;
  const what = packages ?? 'the Debian package that has it';
  if (step === undefined) return `Install ${what} in the last stage of the Dockerfile.`;
  // Only the lack of a program or a header makes the step install them.
  if (step.hasBuildPackages && !/\.so\b|certificates/.test(name))
    return `Add ${what} to BUILD_PACKAGES in the Dockerfile.`;
  if (step.base.includes('alpine')) return 'Install the Alpine package that has it with apk before that line.';
  const isInFullImage = /^(?:node|python):\S{0,60}slim/.test(step.base) && lookUp(IN_FULL_IMAGES, name) !== undefined;
  return `Install ${what} with apt-get before that line${isInFullImage ? ', or use the image without "-slim"' : ''}.`;
}
