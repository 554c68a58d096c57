/** nginx's patterns are read from the Dockerfile. test/cluster/builds/templates asks nginx itself. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { copyConfiguration } from '../../../../src/core/deploy/guess/templates/site';

const patterns = [...copyConfiguration({ isSinglePage: true }).matchAll(/"~(\S+)" "max-age/g)].map(
  ([, source = '']) => new RegExp(source),
);
const kept = (names: readonly string[]): string[] => names.filter((name) => patterns.some((each) => each.test(name)));

it('Browsers may keep the files that a bundler has hashed in its own folder', () => {
  const names = `/assets/index-Bq3xT9aK.js /assets/index-mvOkLfVH.css /assets/inter-400-C38fXH4l.woff2
    /assets/index-4e3f1a2b.js /assets/chunks/framework.Bq3xT9aK.js /static/js/787.8f3a2b1c.chunk.js
    /static/media/logo.6ce24c58023cc2f8fd88fe9d219db6c6.svg /_next/static/chunks/a.js /_app/immutable/entry/a.js
    /_astro/a.Bq3xT9aK.css /_nuxt/Bq3xT9aK.js /_nuxt/entry.Bq3xT9aK.css`.split(/\s+/);
  assert.deepEqual(kept(names), names);
});

it('Browsers may keep no file that a person has named', () => {
  const inAssets = `photo-20240101.jpg Inter-SemiBold.woff2 logo-original.png IMG-DSC01234.jpg banner-1920x600.png
    phone-iPhone15.png report-Q1-Final.pdf cv-EN-v2-01.pdf scan-2024feb1.pdf jquery-carousel.js app-MainPage.js
    app-UIHelper.js app-20240101.js theme-v2_Final.css js/jquery.countTo2.js
    550e8400-e29b-41d4-a716-446655440a00.jpg emoji-1f1fa1f1f8.png set-1a2b3c4d.old/logo.png flag-en-US-2x.png
    hero-bg-XL-2x.webp menu-Q1_25_en.pdf app-AdminUI2.js chart-D3Helper.js site-MyStyles.css site-A4-print.css
    style-IE11-fix.css`.split(/\s+/);
  const elsewhere = [
    '/index-Bq3xT9aK.js',
    '/images/a-Bq3xT9aK.png',
    '/_nuxt/builds/latest.json',
    '/_nuxt/manifest.json',
  ];
  assert.deepEqual(kept([...inAssets.map((name) => `/assets/${name}`), ...elsewhere]), []);
});
