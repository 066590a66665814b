#include "functions/families.h"
#include "functions/misc/catalog_kernel.h"
#include "functions/spec.h"

namespace aerolith {
namespace {

constexpr FunctionSpec kLargeObjectFunctions[] = {
    in_turn(function(715, "lo_create(oid) -> oid", strict_catalog_kernel<"lo_create">,
                     "Creates an empty large object with the given OID, or with an unused OID if "
                     "the argument is 0.")),
    in_turn(
        function(957, "lo_creat(integer) -> oid", strict_catalog_kernel<"lo_creat">,
                 "Creates an empty large object and returns its OID; the argument is ignored.")),
    in_turn(function(3457, "lo_from_bytea(oid, bytea) -> oid",
                     strict_catalog_kernel<"lo_from_bytea">,
                     "Creates a large object with the given contents.")),
    in_turn(function(964, "lo_unlink(oid) -> integer", strict_catalog_kernel<"lo_unlink">,
                     "Deletes a large object.")),
    in_turn(function(3458, "lo_get(oid) -> bytea", strict_catalog_kernel<"lo_get">,
                     "Reads the entire contents of a large object.")),
    in_turn(
        function(3459, "lo_get(oid, bigint, integer) -> bytea", strict_catalog_kernel<"lo_get">,
                 "Reads the given number of bytes from a large object, starting at an offset.")),
    in_turn(function(3460, "lo_put(oid, bigint, bytea) -> void", strict_catalog_kernel<"lo_put">,
                     "Writes bytes into a large object at an offset.")),
    in_turn(function(
        952, "lo_open(oid, integer) -> integer", strict_catalog_kernel<"lo_open">,
        "Opens a large object and returns a descriptor that is valid until the transaction ends.")),
    in_turn(function(953, "lo_close(integer) -> integer", strict_catalog_kernel<"lo_close">,
                     "Closes a large object descriptor.")),
    in_turn(function(954, "loread(integer, integer) -> bytea", strict_catalog_kernel<"loread">,
                     "Reads up to the given number of bytes from an open large object.")),
    in_turn(function(955, "lowrite(integer, bytea) -> integer", strict_catalog_kernel<"lowrite">,
                     "Writes to an open large object and returns the number of bytes written.")),
    in_turn(function(956, "lo_lseek(integer, integer, integer) -> integer",
                     strict_catalog_kernel<"lo_lseek">,
                     "Changes the read/write position of an open large object.")),
    in_turn(function(3170, "lo_lseek64(integer, bigint, integer) -> bigint",
                     strict_catalog_kernel<"lo_lseek64">,
                     "Changes the read/write position of an open large object.")),
    in_turn(function(958, "lo_tell(integer) -> integer", strict_catalog_kernel<"lo_tell">,
                     "Current read/write position of an open large object.")),
    in_turn(function(3171, "lo_tell64(integer) -> bigint", strict_catalog_kernel<"lo_tell64">,
                     "Current read/write position of an open large object.")),
    in_turn(function(1004, "lo_truncate(integer, integer) -> integer",
                     strict_catalog_kernel<"lo_truncate">,
                     "Truncates or extends an open large object to the given size.")),
    in_turn(function(3172, "lo_truncate64(integer, bigint) -> integer",
                     strict_catalog_kernel<"lo_truncate64">,
                     "Truncates or extends an open large object to the given size.")),
    in_turn(function(764, "lo_import(text) -> oid", strict_catalog_kernel<"lo_import">,
                     "Imports a file on the server as a large object.")),
    in_turn(function(767, "lo_import(text, oid) -> oid", strict_catalog_kernel<"lo_import">,
                     "Imports a file on the server as a large object.")),
    in_turn(function(765, "lo_export(oid, text) -> integer", strict_catalog_kernel<"lo_export">,
                     "Exports a large object to a file on the server.")),
};

}  // namespace

std::span<const FunctionSpec> large_object_functions() {
    return kLargeObjectFunctions;
}

}  // namespace aerolith
