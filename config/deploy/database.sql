-- The database and its two roles. Run it with psql as a role with CREATEROLE and CREATEDB, with the two passwords in the environment.
-- assize_owner owns the tables, and only migrates and restores. The site's role cannot undo what the database enforces.
\set ON_ERROR_STOP on
\getenv owner_password ASSIZE_OWNER_PASSWORD
\getenv site_password ASSIZE_SITE_PASSWORD

BEGIN;
CREATE ROLE assize_owner LOGIN PASSWORD :'owner_password';
CREATE ROLE assize LOGIN PASSWORD :'site_password';
-- Managed services give nobody a superuser. Any other role must be a member of the one that it gives a database to.
GRANT assize_owner TO CURRENT_USER;
COMMIT;

-- On a machine without a locale, the default encoding is SQL_ASCII.
CREATE DATABASE assize OWNER assize_owner TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8';
REVOKE TEMPORARY ON DATABASE assize FROM PUBLIC;

\connect assize
ALTER DEFAULT PRIVILEGES FOR ROLE assize_owner IN SCHEMA public GRANT SELECT, INSERT, UPDATE, DELETE ON TABLES TO assize;
ALTER DEFAULT PRIVILEGES FOR ROLE assize_owner IN SCHEMA public GRANT USAGE ON SEQUENCES TO assize;
