// The intagg extension (PostgreSQL manual, F.19): older names for array_agg() and unnest() on integers.
#include "extensions/support/definitions.h"

namespace aerolith {

BuiltInExtension intagg_extension() {
    BuiltInExtension extension{"intagg", "1.1", "aggregate and enumerate integer arrays"};
    extension.trusted = false;
    extension.script = R"(
        CREATE AGGREGATE int_array_aggregate(int4) (SFUNC = pg_catalog.array_append, STYPE = int4[]);
        CREATE FUNCTION int_array_enum(int4[]) RETURNS SETOF int4 IMMUTABLE STRICT PARALLEL SAFE
            BEGIN ATOMIC SELECT pg_catalog.unnest($1); END;)";
    return extension;
}

}  // namespace aerolith
