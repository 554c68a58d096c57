--
-- PostgreSQL database dump
--

SELECT pg_catalog.set_config('search_path', '', false);

CREATE EXTENSION IF NOT EXISTS pg_cron WITH SCHEMA pg_catalog;
CREATE SCHEMA topology;
CREATE EXTENSION IF NOT EXISTS postgis WITH SCHEMA public;
CREATE EXTENSION IF NOT EXISTS postgis_topology WITH SCHEMA topology;
CREATE EXTENSION IF NOT EXISTS timescaledb WITH SCHEMA public;

CREATE TABLE public.notes (
    id integer NOT NULL,
    body text
);

ALTER TABLE public.notes ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.notes_id_seq
);

COPY public.notes (id, body) FROM stdin;
1	a
\.

COPY public.spatial_ref_sys (srid, auth_name, auth_srid, srtext, proj4text) FROM stdin;
\.

INSERT INTO _timescaledb_catalog.metadata VALUES ('exported_uuid', 'a, (b', true);
INSERT INTO _timescaledb_catalog.metadata VALUES ('install_timestamp', NULL, false);

COPY _timescaledb_config.bgw_job (id, "owner") FROM stdin;
\.

COPY cron.job (jobid, schedule, command) FROM stdin;
1	0 3 * * *	VACUUM
\.

COPY cron.job_run_details (jobid, runid) FROM stdin;
\.

COPY topology.topology (id, name, srid, "precision", hasz) FROM stdin;
\.

SELECT pg_catalog.setval('cron.jobid_seq', 1, true);
SELECT pg_catalog.setval('public.notes_id_seq', 1, true);
SELECT pg_catalog.setval('topology.topology_id_seq', 1, false);

ALTER TABLE cron.job_run_details ENABLE ROW LEVEL SECURITY;

--
-- PostgreSQL database dump complete
--
