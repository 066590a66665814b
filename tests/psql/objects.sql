\i tests/psql/schema.sql
\du
\du+ writer
\dg reader
\dp person
\dp shop.*
\dp counter
\ddp
\z
\df pg_catalog.substr
\df
\da
\dT
\do
\dD
\dy
\db
\dC nothing
\dO nothing
\drds
\dRp
\dRs
\des
\dew
\deu
\det
\dF nothing
\dc nothing
\dAc btree int4
\dX
\dPi
\dconfig datestyle
SELECT lo_create(4201), lo_create(4202);
COMMENT ON LARGE OBJECT 4201 IS 'empty';
GRANT SELECT ON LARGE OBJECT 4202 TO reader;
\lo_export 4201 /dev/null
\lo_list
\dl+
\lo_unlink 4201
\lo_unlink 4203
\lo_list
CREATE COLLATION by_number (provider = icu, locale = 'und-u-kn');
CREATE TABLE address (house text COLLATE by_number, city text, zip int);
CREATE STATISTICS address_zip (ndistinct, mcv) ON city, zip FROM address;
ALTER STATISTICS address_zip SET STATISTICS 200;
\d address
\dX
\dO
