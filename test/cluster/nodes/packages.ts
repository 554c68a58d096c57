/** Scripts for a node, which give its apt something to update. */

interface Offer {
  /** A folder below /srv. Its earlier offer is withdrawn. */
  readonly source?: string;
  /** Runs during each install. /srv/times gets the times before and after it. */
  readonly script?: string;
}

/** Makes a source offer empty packages. Version 1 is installed at once. The rig's stand-in for apt-get is removed. */
export const offer = (names: string, version: string, { source = 'main', script = 'true' }: Offer = {}): string =>
  String.raw`rm -rf /usr/local/sbin/apt-get /srv/${source}; : > /etc/apt/sources.list
mkdir -p /srv/${source}/new/DEBIAN; cd /srv/${source}
echo 'deb [trusted=yes] copy:/srv/${source} ./' > /etc/apt/sources.list.d/${source}.list
printf '%s\n' '#!/bin/sh -e' 'date +%s%3N > /srv/times' '${script}' 'date +%s%3N >> /srv/times' > new/DEBIAN/postinst
chmod 755 new/DEBIAN/postinst
for name in ${names}; do
  printf 'Package: %s\nVersion: ${version}\nArchitecture: all\nMaintainer: Test\nDescription: Test\n' $name > new/DEBIAN/control
  dpkg-deb --build new $name.deb
  { cat new/DEBIAN/control; echo "Filename: ./$name.deb"; echo "Size: $(stat -c %s $name.deb)"
    echo "SHA256: $(sha256sum $name.deb | cut -c -64)"; echo; } >> Packages
  [ ${version} != 1 ] || dpkg --install $name.deb
done`;

/** Prints NAME=VERSION for each of the packages that is fully installed. */
export const printVersions = (names: string): string =>
  `dpkg-query --show --showformat='\${db:Status-Status} \${Package}=\${Version}\\n' ${names} | sed -n 's/^installed //p' | xargs`;
