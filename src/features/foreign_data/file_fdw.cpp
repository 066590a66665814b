// The file_fdw extension (PostgreSQL manual, F.16). features/foreign_data/ validates its options and reads its tables.
#include "extensions/support/definitions.h"
#include "functions/misc/catalog_kernel.h"

namespace aerolith {

BuiltInExtension file_fdw_extension() {
    BuiltInExtension extension{"file_fdw", "1.0", "read files on the server as tables"};
    extension.trusted = false;
    extension.functions = {{"file_fdw_validator(text[], oid) -> void",
                            strict_catalog_kernel<"file_fdw_validator">,
                            {},
                            NativeFunction::kVolatile},
                           {"file_fdw_handler() -> fdw_handler",
                            strict_catalog_kernel<"call_fdw_handler">,
                            {},
                            NativeFunction::kVolatile}};
    extension.script =
        "CREATE FOREIGN DATA WRAPPER file_fdw HANDLER file_fdw_handler VALIDATOR "
        "file_fdw_validator";
    return extension;
}

}  // namespace aerolith
