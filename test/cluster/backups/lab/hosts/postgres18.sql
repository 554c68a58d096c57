--
-- PostgreSQL database dump
--

\restrict key

SET transaction_timeout = 0;
SELECT pg_catalog.set_config('search_path', '', false);

CREATE TABLE public.items (
    id uuid DEFAULT uuidv7() NOT NULL,
    price integer CONSTRAINT has_price NOT NULL,
    twice integer GENERATED ALWAYS AS ((price * 2)),
    label text DEFAULT 'a, NOT NULL ('::text NOT NULL COLLATE pg_catalog.pg_unicode_fast,
    size integer,
    kind integer NOT NULL NO INHERIT,
    CONSTRAINT positive CHECK ((price > 0))
);

CREATE TABLE public.shoes (
    NOT NULL size
)
INHERITS (public.items);

COPY public.items (id, price, label, size, kind) FROM stdin;
00000000-0000-0000-0000-000000000001	4	sock	\N	1
\.

SELECT * FROM pg_catalog.pg_restore_relation_stats(
	'relname', 'items'
);

--
-- PostgreSQL database dump complete
--

\unrestrict key
