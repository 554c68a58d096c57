// Wine 8 refuses this socket option, and fetch then fails.
process.binding('tcp_wrap').TCP.prototype.setKeepAlive = () => 0;
require('../preloadInChildren.cjs')(__filename);
require('../electronCrypto.cjs');
