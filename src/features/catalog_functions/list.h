#pragma once

#include <span>
#include <string_view>
#include <variant>
#include <vector>

#include "common/result.h"
#include "types/value.h"

namespace aerolith {

class Backend;
class CatalogView;
class StatementContext;

/// A built-in SQL function that needs the session, the catalog or the node. A strict function is never called with NULL
/// arguments. Its first parameter is the narrowest view of the session that it needs.
struct CatalogFunction {
    template <class Context>
    using Call = Result<Value> (*)(Context& session, const std::vector<Value>& arguments);

    constexpr CatalogFunction(std::string_view sql_name, Call<CatalogView> function)
        : name(sql_name), call(function) {}
    constexpr CatalogFunction(std::string_view sql_name, Call<StatementContext> function)
        : name(sql_name), call(function) {}
    constexpr CatalogFunction(std::string_view sql_name, Call<Backend> function)
        : name(sql_name), call(function) {}

    std::string_view name;
    std::variant<Call<CatalogView>, Call<StatementContext>, Call<Backend>> call;
};

/// Returns argument number `at` as an OID.
inline Oid oid_at(const std::vector<Value>& arguments, std::size_t at) {
    return static_cast<Oid>(arguments[at].as<std::int32_t>());
}
/// Returns a NULL of type text.
inline Value no_text() {
    return Value::null({type_oid::kText});
}

/// Calls the CatalogFunction named `name`. Fails with 0A000 if there is none.
Result<Value> call_catalog_function(Backend& session, std::string_view name,
                                    const std::vector<Value>& arguments);

// The function families, each defined in its own file.
std::span<const CatalogFunction> definition_functions();
std::span<const CatalogFunction> routine_definition_functions();
std::span<const CatalogFunction> catalog_lock_calls();
std::span<const CatalogFunction> catalog_update_calls();
std::span<const CatalogFunction> api_token_calls();
std::span<const CatalogFunction> cron_calls();
std::span<const CatalogFunction> change_stream_calls();
std::span<const CatalogFunction> origin_calls();
std::span<const CatalogFunction> cursor_calls();
std::span<const CatalogFunction> xml_mapping_calls();
std::span<const CatalogFunction> system_information_calls();
std::span<const CatalogFunction> event_trigger_calls();
std::span<const CatalogFunction> visibility_functions();
std::span<const CatalogFunction> privilege_functions();
std::span<const CatalogFunction> comment_functions();
std::span<const CatalogFunction> node_functions();
std::span<const CatalogFunction> transaction_id_calls();
std::span<const CatalogFunction> signal_functions();
std::span<const CatalogFunction> server_file_calls();
std::span<const CatalogFunction> replication_slot_calls();
std::span<const CatalogFunction> advisory_lock_calls();
std::span<const CatalogFunction> sequence_functions();
std::span<const CatalogFunction> lookup_functions();
std::span<const CatalogFunction> index_property_functions();
std::span<const CatalogFunction> cluster_calls();
std::span<const CatalogFunction> digest_calls();
std::span<const CatalogFunction> encryption_calls();
std::span<const CatalogFunction> failure_calls();
std::span<const CatalogFunction> file_change_calls();
std::span<const CatalogFunction> statistics_calls();
std::span<const CatalogFunction> restored_statistics_calls();
std::span<const CatalogFunction> large_object_calls();
std::span<const CatalogFunction> ledger_calls();
std::span<const CatalogFunction> partition_calls();
std::span<const CatalogFunction> inverted_index_calls();
std::span<const CatalogFunction> expiry_calls();
std::span<const CatalogFunction> dblink_calls();
std::span<const CatalogFunction> wrapper_validator_calls();
std::span<const CatalogFunction> index_check_calls();

}  // namespace aerolith
