"""s3Server.py ADDRESS KEY SECRET: OpenStack Swift with its S3 API, in one process. It prints its port when it is ready."""
import eventlet
eventlet.monkey_patch()
import os, sys, tempfile
from array import array
from eventlet import wsgi

address, key, secret = sys.argv[1:]
os.makedirs('/etc/swift', exist_ok=True)
with open('/etc/swift/swift.conf', 'w') as file:
    file.write('[swift-hash]\nswift_hash_path_suffix = test\n')

from swift.account.server import AccountController
from swift.common.http_protocol import SwiftHttpProtocol
from swift.common.ring import RingData
from swift.common.swob import Request
from swift.common.wsgi import ConfigString, loadapp
from swift.container.server import ContainerController
from swift.obj.server import ObjectController

def serve(app, host):
    listener = eventlet.listen((host, 0))
    eventlet.spawn(wsgi.server, listener, app, protocol=SwiftHttpProtocol, log_output=False, capitalize_response_headers=False)
    return listener.getsockname()[1]

folder = tempfile.mkdtemp()
os.mkdir(f'{folder}/disk')
for name, controller in ('account', AccountController), ('container', ContainerController), ('object', ObjectController):
    port = serve(controller({'devices': folder, 'mount_check': 'false', 'fallocate_reserve': '0'}), '127.0.0.1')
    disk = {'id': 0, 'region': 1, 'zone': 1, 'weight': 1, 'ip': '127.0.0.1', 'port': port, 'device': 'disk'}
    RingData([array('H', [0, 0])], [disk], 31).save(f'/etc/swift/{name}.ring.gz')

proxy = loadapp(ConfigString(f"""
[pipeline:main]
pipeline = cache s3api tempauth slo proxy-server
# tempauth needs this filter, but works without a memcached behind it.
[filter:cache]
use = egg:swift#memcache
[filter:s3api]
use = egg:swift#s3api
auth_pipeline_check = false
[filter:tempauth]
use = egg:swift#tempauth
user_{key.replace(':', '_')} = {secret} .admin
[filter:slo]
use = egg:swift#slo
[app:proxy-server]
use = egg:swift#proxy
account_autocreate = true
conn_timeout = 60
node_timeout = 60
"""))
bucket = Request.blank(f"/v1/AUTH_{key.split(':')[0]}/backups", {'swift.authorize_override': True}, method='PUT')
assert bucket.get_response(proxy).is_success
print(serve(proxy, address), flush=True)
eventlet.Event().wait()
