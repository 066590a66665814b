// The adminpack extension (PostgreSQL manual, F.1). features/server_files/file_changes.cpp implements its functions.
#include "extensions/support/definitions.h"
#include "functions/misc/catalog_kernel.h"

namespace aerolith {

BuiltInExtension adminpack_extension() {
    BuiltInExtension extension{"adminpack", "2.1", "write, rename and remove files on the server"};
    extension.trusted = false;
    extension.fixed_schema = "pg_catalog";
    constexpr unsigned kVolatile = NativeFunction::kVolatile;
    extension.functions = {
        {"pg_file_write(text, text, bool) -> int8",
         strict_catalog_kernel<"pg_file_write">,
         {},
         kVolatile},
        {"pg_file_sync(text) -> void", strict_catalog_kernel<"pg_file_sync">, {}, kVolatile},
        {"pg_file_unlink(text) -> bool", strict_catalog_kernel<"pg_file_unlink">, {}, kVolatile},
        {"pg_file_rename(text, text, text) -> bool",
         catalog_kernel<"pg_file_rename">,
         {},
         kVolatile | NativeFunction::kCalledOnNull}};
    extension.script = R"(
        CREATE FUNCTION pg_file_rename(text, text) RETURNS bool STRICT
            RETURN pg_catalog.pg_file_rename($1, $2, NULL::text);
        REVOKE ALL ON FUNCTION pg_file_write, pg_file_sync, pg_file_unlink,
            pg_file_rename(text, text, text) FROM PUBLIC;)";
    return extension;
}

}  // namespace aerolith
