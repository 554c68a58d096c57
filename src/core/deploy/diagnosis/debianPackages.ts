/** Which Debian package has a missing program, header or library, and how to get it into an image. */
import type { Output } from './rule';

const PACKAGES: readonly (readonly [names: RegExp, debianPackages: string])[] = [
  // Shared libraries
  [/^libpq\.so/, 'libpq5'],
  [/^libGL\.so/, 'libgl1'],
  [/^lib(?:glib|gthread|gobject)-2/, 'libglib2.0-0'],
  [/^libpango/, 'libpangoft2-1.0-0'],
  [/^libgomp\.so/, 'libgomp1'],
  [/^libmariadb\.so/, 'libmariadb3'],
  [/^libodbc\.so/, 'unixodbc'],
  [/^libmagic\./, 'libmagic1'],
  [/^libssl\.so\.3/, 'openssl'],
  [/^libatomic\.so/, 'libatomic1'],
  [/^libcairo[.-]/, 'libcairo2'],
  [/^lib(?:cdt|cgraph|gvc)\.so/, 'graphviz'],
  [/^libcurl\.so/, 'libcurl4'],
  [/^libexpat\.so/, 'libexpat1'],
  [/^lib(?:gdal|geos\w{0,2})\.so/i, 'gdal-bin'],
  [/^libjpeg\.so\.62/, 'libjpeg62-turbo'],
  [/^lib(?:ldap|lber|sasl2)[.-]/, 'ldap-utils'],
  [/^libportaudio\.so/, 'libportaudio2'],
  [/^librdkafka\.so/, 'librdkafka1'],
  [/^libsndfile\.so/, 'libsndfile1'],
  [/^libvips(?:-cpp)?\.so\.42/, 'libvips42'],
  [/^libxcb\.so/, 'libxcb1'],
  [/^lib(?:xml2|e?xslt)\.so/, 'libxslt1.1'],
  [/^libzbar\.so/, 'libzbar0'],
  // A browser that a package has downloaded needs dozens of libraries, which Debian's own brings along.
  [/^lib(?:nss3|nspr4|atk-1\.0)\.so/, 'chromium'],
  // Programs and headers
  [/^(?:gcc|g\+\+|cc|c\+\+|make|[\w-]{1,30}-gnu-g(?:cc|\+\+)|(?:stdio|stdlib|limits|assert)\.h)$/, 'build-essential'],
  [/^python3?$/, 'python3'],
  [/^git$/, 'git ca-certificates'],
  [/^curl$/, 'curl ca-certificates'],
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
  [/^ffmpeg$/, 'ffmpeg'],
  [/^unzip$/, 'unzip'],
  [/^wget$/, 'wget ca-certificates'],
];

export const findDebianPackage = (name: string): string | undefined =>
  PACKAGES.find(([names]) => names.test(name))?.[1];

const WITHOUT_APT = /alpine|amazonlinux|fedora|rockylinux|almalinux|\bubi\d/;

/** A build that lacks one of these would ask for the compiler next. */
const FOR_COMPILING = /-dev$|^(?:python3|pkg-config|cmake|swig)$/;

function adviseLine(packages: string | undefined, place: string): string {
  const line = `RUN apt-get update && apt-get install -y --no-install-recommends ${packages ?? 'PACKAGE'}`;
  return `Add "${line}" ${place}${packages === undefined ? ', with the Debian package that has it' : ''}.`;
}

/** The line goes directly below a FROM, because the stage may later change to a user who can't install anything. */
export function adviseInstall(name: string, { step, text }: Output): string {
  const known = findDebianPackage(name);
  if (step === undefined) {
    const place = 'below the last FROM of the Dockerfile';
    // These are the words of Alpine's loader.
    if (text.includes('Error loading shared library'))
      return `Add "RUN apk add --no-cache PACKAGE" ${place}, with the Alpine package that has it.`;
    const mayBeAlpine = !text.includes('cannot open shared object file');
    return `${adviseLine(known, place)}${mayBeAlpine ? ' On Alpine, use "apk add" instead.' : ''}`;
  }
  // Only the lack of a program or a header makes the step install them.
  if (step.hasBuildPackages && !/\.so\b|certificates/.test(name))
    return `Add ${known ?? 'the Debian package that has it'} to BUILD_PACKAGES in the Dockerfile.`;
  const place = step.base === undefined ? 'before that line' : `below the FROM in line ${step.base.line}`;
  if (WITHOUT_APT.test(step.base?.image ?? ''))
    return `Install the package that has it ${place}, with apk on Alpine, or else with dnf.`;
  return adviseLine(known !== undefined && FOR_COMPILING.test(known) ? `build-essential ${known}` : known, place);
}
