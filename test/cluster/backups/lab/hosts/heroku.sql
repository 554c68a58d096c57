--
-- PostgreSQL database dump
--

SET client_encoding = 'UTF8';
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;

CREATE SCHEMA _heroku;
ALTER SCHEMA _heroku OWNER TO heroku_admin;
CREATE SCHEMA heroku_ext;
COMMENT ON SCHEMA public IS '';
CREATE EXTENSION IF NOT EXISTS citext WITH SCHEMA heroku_ext;
COMMENT ON EXTENSION citext IS 'text without case';
CREATE EXTENSION IF NOT EXISTS pg_stat_statements WITH SCHEMA heroku_ext;
CREATE EXTENSION IF NOT EXISTS "uuid-ossp" WITH SCHEMA heroku_ext;

CREATE FUNCTION _heroku.create_ext() RETURNS event_trigger
    LANGUAGE plpgsql SECURITY DEFINER
    AS $$ BEGIN RAISE 'not here'; END; $$;

CREATE TABLE public.users (
    id uuid DEFAULT heroku_ext.uuid_generate_v4() NOT NULL,
    email heroku_ext.citext
);

COPY public.users (id, email) FROM stdin;
00000000-0000-0000-0000-000000000001	Zoë@Example.com
\.

CREATE UNIQUE INDEX users_email ON public.users USING btree (email);
CREATE EVENT TRIGGER log_create_ext ON ddl_command_end
   EXECUTE FUNCTION _heroku.create_ext();
ALTER EVENT TRIGGER log_create_ext OWNER TO heroku_admin;

--
-- PostgreSQL database dump complete
--
