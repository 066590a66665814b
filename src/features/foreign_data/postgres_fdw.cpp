// The postgres_fdw extension (PostgreSQL manual, F.38). features/foreign_data/ validates its options and reads its tables.
#include "extensions/support/definitions.h"
#include "functions/misc/catalog_kernel.h"

namespace aerolith {

BuiltInExtension postgres_fdw_extension() {
    BuiltInExtension extension{"postgres_fdw", "1.1", "read the tables of other servers"};
    extension.trusted = false;
    extension.functions = {{"postgres_fdw_validator(text[], oid) -> void",
                            strict_catalog_kernel<"postgres_fdw_validator">,
                            {},
                            NativeFunction::kVolatile},
                           {"postgres_fdw_handler() -> fdw_handler",
                            strict_catalog_kernel<"call_fdw_handler">,
                            {},
                            NativeFunction::kVolatile}};
    extension.script =
        "CREATE FOREIGN DATA WRAPPER postgres_fdw HANDLER postgres_fdw_handler VALIDATOR "
        "postgres_fdw_validator";
    return extension;
}

}  // namespace aerolith
