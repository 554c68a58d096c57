SET session_replication_role = replica;

--
-- PostgreSQL database dump
--

SET client_encoding = 'UTF8';
SELECT pg_catalog.set_config('search_path', '', false);
SET row_security = off;

COPY "auth"."flow_state" ("id", "user_id") FROM stdin;
\.

INSERT INTO "auth"."users" ("id", "encrypted_password", "created_at", "raw_user_meta_data", "is_sso_user", "email_change_confirm_status") VALUES
	('00000000-0000-0000-0000-000000000001', 'hash', '2025-01-01 10:00:00+00', '{"name": "Zoë"}', false, 0);

COPY "public"."posts" ("id", "author", "place", "changed") FROM stdin;
1	00000000-0000-0000-0000-000000000001	[1,2]	2025-01-01 10:00:00+00
\.

COPY "public"."profiles" ("id", "email", "posts") FROM stdin;
00000000-0000-0000-0000-000000000001	Zoë@Example.com	1
\.

INSERT INTO "public"."posts" ("id", "author", "place", "changed") VALUES
	(2, NULL, NULL, NULL);

COPY "storage"."buckets" ("id", "public") FROM stdin;
avatars	t
\.

SELECT pg_catalog.setval('"auth"."refresh_tokens_id_seq"', 7, true);
SELECT pg_catalog.setval('"public"."posts_id_seq"', 2, true);

--
-- PostgreSQL database dump complete
--

RESET ALL;
