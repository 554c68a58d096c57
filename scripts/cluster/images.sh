# Makes the certificate of the rig's registries and the layers of their images, as tar files in the current folder.
# Arguments: the layers of a droplet, the layer with a node's packages, the minimal Debian, TypeScript's package, the names of the registries,
# the layers with pip, nginx and perhaps Go, npm's package, the layer that leads apt to the database's mirror, and perhaps the
# layer with real programs.
mkdir root; mount -t overlay overlay -o "lowerdir=$1" root; mount -t proc proc root/proc; mount --rbind /dev root/dev
mkdir -p files trust/etc/ssl/certs; mount -t tmpfs tmpfs files; mount --bind . root/mnt
chroot root openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj /CN=rig \
  -addext "subjectAltName=$5" -keyout /mnt/key.pem -out /mnt/trust/etc/ssl/certs/rig.pem

pack() { tar -C "$2" --exclude='./dev/*' -cf "$1.tar" .; }
pack minimal "$3"
pack trust trust
pack mirror "$8"
# The overlay marks a removed file with a device.
packUpper() { (cd "$2" && find . ! -type c -print0 | tar --null --no-recursion -T - -c) > "$1.tar"; }
packUpper packages "$2"
[ -z "$9" ] || packUpper programs "$9"

mkdir -p files/busybox/{etc,usr/{bin,lib,lib64},root,www}; mkdir -m 1777 files/busybox/tmp
for name in bin lib lib64; do ln -s "usr/$name" "files/busybox/$name"; done
cp root/usr/bin/busybox files/busybox/usr/bin
for name in $(root/usr/bin/busybox --list); do [ "$name" = busybox ] || ln -s busybox "files/busybox/usr/bin/$name"; done
printf 'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/tmp:/bin/sh\n' > files/busybox/etc/passwd
printf 'root:x:0:\nnode:x:1000:\n' > files/busybox/etc/group
pack busybox files/busybox

# Copies paths of Debian into a layer, with the libraries that their programs load.
take() {
  local layer=files/$1; shift
  local programs libraries
  programs=$(chroot root find -L "$@" -type f \( -path '/usr/*bin/*' -o -name '*.so' \))
  libraries=$(chroot root ldd $programs | grep -oP '\s\K/\S+(?= \(0x)' | sed 's#^/lib#/usr/lib#' | sort -u)
  mkdir "$layer"; chroot root tar -C / -ch --exclude="${WITHOUT-__pycache__}" "$@" $libraries | tar -C "$layer" -x
}
# The /bin/sh of Debian's images. Unlike that of BusyBox, it stays between a command and its signals.
take dash /usr/bin/dash
ln -s dash files/dash/usr/bin/sh
pack dash files/dash
# The native parts of Vite load three more libraries.
take node /usr/bin/node /usr/share/nodejs "/usr/lib/$(uname -m)-linux-gnu"/lib{dl.so.2,pthread.so.0,rt.so.1}
typescript=files/node/usr/lib/typescript
mkdir -p $typescript/{bin,lib}; cp "$4/bin/tsc" $typescript/bin; cp "$4"/lib/{*tsc.js,lib.*d.ts} $typescript/lib
ln -s ../lib/typescript/bin/tsc files/node/usr/bin/tsc
pack node files/node
take python /usr/bin/python3 /usr/sbin/useradd /usr/lib/python3.13
ln -s python3 files/python/usr/bin/python; rm files/python/usr/lib/python3.13/EXTERNALLY-MANAGED
pack python files/python

mkdir -p files/npm/usr/{bin,lib} files/npm/root; cp -r "$7" files/npm/usr/lib/npm; rm -rf files/npm/usr/lib/npm/{docs,man}
for name in npm npx; do ln -s ../lib/npm/bin/$name-cli.js files/npm/usr/bin/$name; done
printf 'audit=false\nupdate-notifier=false\n' > files/npm/usr/lib/npm/npmrc
pack npm files/npm

mount -t overlay overlay -o "lowerdir=$6" root
# With its compiled files, or each start of pip would take seconds.
WITHOUT='django/contrib/*/locale' take pip /usr/bin/{pip,gunicorn,uvicorn} /etc/ssl/certs/ca-certificates.crt /usr/lib/python3/dist-packages /usr/lib/python3.13
pack pip files/pip
take nginx /usr/sbin/nginx /etc/nginx/mime.types
mkdir -p files/nginx/{run,var/{lib,log}/nginx}
printf 'root:x:0:0::/root:/bin/sh\nnginx:x:101:101::/tmp:/bin/false\n' > files/nginx/etc/passwd
printf 'root:x:0:\nnginx:x:101:\n' > files/nginx/etc/group
pack nginx files/nginx
[ -e root/usr/lib/golang ] || exit 0
# Go's programs are static, so they need no libraries. Its build cache is valid only if Go stays at this path.
mkdir -p files/golang/usr/bin
chroot root tar -C / -ch --exclude={test,testdata,api,'*_test.go',src/cmd} usr/lib/golang root/.cache | tar -C files/golang -x
ln -s ../lib/golang/bin/go files/golang/usr/bin/go
pack golang files/golang
