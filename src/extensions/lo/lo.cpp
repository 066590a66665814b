// The lo extension (PostgreSQL manual, F.22): a trigger that unlinks the large object that a row no longer refers to.
#include "extensions/support/definitions.h"

namespace aerolith {

BuiltInExtension lo_extension() {
    BuiltInExtension extension{"lo", "1.1", "Large Object maintenance"};
    extension.script = R"(
        CREATE DOMAIN lo AS pg_catalog.oid;
        CREATE FUNCTION lo_oid(lo) RETURNS pg_catalog.oid STRICT IMMUTABLE PARALLEL SAFE
            RETURN $1::pg_catalog.oid;
        CREATE FUNCTION lo_manage() RETURNS trigger LANGUAGE plpgsql
        SET search_path = pg_catalog, pg_temp AS $$
        DECLARE
            read text := format('SELECT ($1).%I::oid', coalesce(TG_ARGV[0], ''));
            before oid;
            after oid;
        BEGIN
            IF TG_LEVEL <> 'ROW' THEN
                RAISE internal_error USING MESSAGE = TG_NAME || ': must be fired for row';
            ELSIF TG_NARGS = 0 THEN
                RAISE internal_error USING
                    MESSAGE = TG_NAME || ': no column name provided in the trigger definition';
            END IF;
            IF TG_OP <> 'INSERT' THEN EXECUTE read INTO before USING OLD; END IF;
            IF TG_OP = 'UPDATE' THEN EXECUTE read INTO after USING NEW; END IF;
            IF before IS DISTINCT FROM after THEN PERFORM lo_unlink(before); END IF;
            IF TG_OP = 'DELETE' THEN RETURN OLD; END IF;
            RETURN NEW;
        END $$;)";
    return extension;
}

}  // namespace aerolith
