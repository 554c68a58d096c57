#!/bin/sh
# Makes the certificate authority of a local cluster in the current folder, unless it is there. HAProxy signs a certificate for each
# name with it, because browsers accept no wildcard directly under localhost.
set -eu
umask 077
[ ! -s authority.pem ] || [ ! -s site.pem ] || exit 0

# The dates are fixed, because the clock of Docker's machine can be wrong after a sleep.
create() {
  openssl req -x509 -quiet -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc \
    -not_before 20200101000000Z -not_after 21200101000000Z "$@"
}

# Even if the user chooses to trust the authority, its key can vouch for no other site and no IP address.
create -subj "/O=Deis local cluster $(openssl rand -hex 4)" -keyout authority.key -out authority.crt \
  -addext 'basicConstraints=critical,CA:TRUE,pathlen:0' \
  -addext 'keyUsage=critical,keyCertSign' \
  -addext 'extendedKeyUsage=serverAuth' \
  -addext 'nameConstraints=critical,permitted;DNS:localhost,excluded;IP:0.0.0.0/0.0.0.0,excluded;IP:::/::'
cat authority.crt authority.key > authority.pem

# All certificates that HAProxy makes have the key of this one.
create -subj /CN=localhost -CA authority.pem -keyout site.key -out site.crt \
  -addext 'basicConstraints=critical,CA:FALSE' \
  -addext 'subjectAltName=DNS:localhost'
cat site.crt site.key > site.part
mv site.part site.pem
