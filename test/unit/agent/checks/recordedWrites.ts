/** The files that real programs wrote after they had begun to listen, with one path for each kind of file. Long hashes are cut. */
interface Writes {
  readonly workDir: string;
  readonly written: readonly string[];
  /** What a user would miss. */
  readonly data?: readonly string[];
}

export const RECORDED_WRITES: Readonly<Record<string, Writes>> = {
  'Next.js 16 with revalidation': {
    workDir: '/app',
    written: [
      '/app/.next/cache/images/BoMsxjZk/14400.1799541078211.plYmnNf1.png',
      '/app/.next/server/route-cache/APP_PAGE/29cec8d4/$/p/7.html',
      '/app/.next/server/route-cache/APP_PAGE/29cec8d4/$/p/7.meta',
      '/app/.next/server/route-cache/APP_PAGE/29cec8d4/$/p/7.segments/_tree.segment.rsc',
      '/app/.next/server/route-cache/PAGES/6d69407e/$/old.json',
    ],
  },
  'Laravel 10': {
    workDir: '/srv/laravel',
    written: [
      '/srv/laravel/storage/framework/cache/data/13/fb/13fbd79c',
      '/srv/laravel/storage/framework/sessions/JAvhMKfi',
      '/srv/laravel/storage/framework/views/c5f76232.php',
      '/srv/laravel/storage/logs/laravel-2027-01-09.log',
      '/srv/laravel/storage/logs/laravel.log',
    ],
  },
  'Rails 7.2': {
    workDir: '/srv/shop',
    written: [
      '/srv/shop/log/production.log',
      '/srv/shop/tmp/cache/06C/6C0/k',
      '/srv/shop/tmp/cache/bootsnap/compile-cache-iseq/04/d1b65dc23468a7',
    ],
  },
  'Spring Boot 3.4 with log files': {
    workDir: '/app',
    written: ['/app/spring.log', '/app/spring.log.2027-01-09.0.gz', '/app/tomcat/logs/access_log.2027-01-09.log'],
  },
  'nginx with a cache': {
    workDir: '',
    written: ['/var/cache/nginx/af342357', '/var/log/nginx/access.log', '/var/log/nginx/error.log'],
  },
  Streamlit: { workDir: '/app', written: ['/home/app/.streamlit/machine_id_v4'] },
  'Node-RED 4': {
    workDir: '/app',
    written: [],
    data: [
      '/home/app/.node-red/.config.runtime.json',
      '/home/app/.node-red/flows.json',
      '/home/app/.node-red/flows_cred.json',
    ],
  },
};
