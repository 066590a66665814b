// The dblink extension (PostgreSQL manual, F.12). features/foreign_data/dblink_calls.cpp implements its functions.
#include "extensions/support/definitions.h"
#include "functions/misc/catalog_kernel.h"

namespace aerolith {

BuiltInExtension dblink_extension() {
    BuiltInExtension extension{"dblink", "1.2", "run statements in other databases"};
    extension.trusted = false;
    // Without a kernel, a call goes to EvalContext::open_routine().
    const auto add = [&](std::string declaration, ScalarKernel kernel = nullptr) {
        extension.functions.push_back(
            {std::move(declaration), kernel, {}, NativeFunction::kVolatile});
    };
    for (const char* name : {"", "text, "}) {
        add(fmt::format("dblink_connect({}text) -> text", name),
            strict_catalog_kernel<"dblink_connect">);
        add(fmt::format("dblink_connect_u({}text) -> text", name),
            strict_catalog_kernel<"dblink_connect_u">);
        for (const char* fails : {"", ", bool"}) {
            add(fmt::format("dblink({}text{}) -> setof record", name, fails));
            add(fmt::format("dblink_fetch({}text, int4{}) -> setof record", name, fails));
            add(fmt::format("dblink_exec({}text{}) -> text", name, fails),
                strict_catalog_kernel<"dblink_exec">);
            add(fmt::format("dblink_open({}text, text{}) -> text", name, fails),
                strict_catalog_kernel<"dblink_open">);
            add(fmt::format("dblink_close({}text{}) -> text", name, fails),
                strict_catalog_kernel<"dblink_close">);
        }
    }
    add("dblink_disconnect() -> text", strict_catalog_kernel<"dblink_disconnect">);
    add("dblink_disconnect(text) -> text", strict_catalog_kernel<"dblink_disconnect">);
    add("dblink_send_query(text, text) -> int4", strict_catalog_kernel<"dblink_send_query">);
    add("dblink_is_busy(text) -> int4", strict_catalog_kernel<"dblink_is_busy">);
    add("dblink_get_result(text) -> setof record");
    add("dblink_get_result(text, bool) -> setof record");
    add("dblink_cancel_query(text) -> text", strict_catalog_kernel<"dblink_cancel_query">);
    add("dblink_error_message(text) -> text", strict_catalog_kernel<"dblink_error_message">);
    add("dblink_get_connections() -> text[]", strict_catalog_kernel<"dblink_get_connections">);
    add("dblink_fdw_validator(options text[], catalog oid) -> void",
        strict_catalog_kernel<"dblink_fdw_validator">);
    extension.script = R"(
        CREATE FUNCTION dblink_current_query() RETURNS text RETURN pg_catalog.current_query();
        CREATE FOREIGN DATA WRAPPER dblink_fdw VALIDATOR dblink_fdw_validator;
        REVOKE ALL ON FUNCTION dblink_connect_u(text), dblink_connect_u(text, text) FROM PUBLIC;)";
    return extension;
}

}  // namespace aerolith
