/**
 * Loaded before tests: leaves Node only the algorithms that desktop VS Code has. That editor runs on Electron, whose crypto library is
 * BoringSSL instead of OpenSSL. Every Node that this process starts, such as the practice cloud or a served VS Code, loads it too.
 */
const crypto = require('node:crypto');
const { syncBuiltinESMExports } = require('node:module');
const preloadInChildren = require('./preloadInChildren.cjs');

const CIPHER = /^(aes-(128|192|256)-(cbc|ctr|ecb|gcm|ofb)|aes-(128|256)-cfb|des-(ede3?-)?cbc|rc2-cbc|rc4)$/i;
const HASH = /^(RSA-)?(md4|md5|ripemd160|sha-?(1|224|256|384|512))$/i;
const CURVE = /^(prime256v1|secp(224|384|521)r1)$/;
const GROUP = /^modp(5|1[4-8])$/;
const KEY_TYPE = /^(rsa|ec|ed25519|x25519)$/;

function restrictList(name, known) {
  const list = crypto[name]().filter((algorithm) => known.test(algorithm));
  crypto[name] = () => [...list];
}

/** The first argument of each of these functions names the algorithm. */
function restrictCalls(names, known) {
  for (const name of names) {
    crypto[name] = new Proxy(crypto[name], {
      apply(original, self, args) {
        const [algorithm] = args;
        if (typeof algorithm === 'string' && !known.test(algorithm)) throw new Error(`Electron has no ${algorithm}.`);
        return Reflect.apply(original, self, args);
      },
    });
  }
}

restrictList('getCiphers', CIPHER);
restrictList('getHashes', HASH);
restrictList('getCurves', CURVE);
restrictCalls(['createCipheriv', 'createDecipheriv'], CIPHER);
restrictCalls(['createHash', 'createHmac', 'createSign', 'createVerify', 'sign', 'verify'], HASH);
restrictCalls(['createECDH'], CURVE);
restrictCalls(['createDiffieHellmanGroup', 'getDiffieHellman'], GROUP);
restrictCalls(['generateKeyPair', 'generateKeyPairSync'], KEY_TYPE);
syncBuiltinESMExports();
preloadInChildren(__filename);
