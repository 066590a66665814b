#include "features/catalog_functions/list.h"

#include <map>

#include "session/backend/backend.h"

namespace aerolith {
namespace {

using CallByName = std::map<std::string_view, decltype(CatalogFunction::call)>;

const CallByName& calls() {
    static const CallByName instance = [] {
        CallByName all;
        for (auto family : {definition_functions(),
                            routine_definition_functions(),
                            catalog_lock_calls(),
                            catalog_update_calls(),
                            api_token_calls(),
                            cron_calls(),
                            change_stream_calls(),
                            origin_calls(),
                            cursor_calls(),
                            xml_mapping_calls(),
                            system_information_calls(),
                            event_trigger_calls(),
                            visibility_functions(),
                            privilege_functions(),
                            comment_functions(),
                            sequence_functions(),
                            node_functions(),
                            transaction_id_calls(),
                            signal_functions(),
                            server_file_calls(),
                            replication_slot_calls(),
                            advisory_lock_calls(),
                            lookup_functions(),
                            index_property_functions(),
                            cluster_calls(),
                            digest_calls(),
                            encryption_calls(),
                            failure_calls(),
                            file_change_calls(),
                            statistics_calls(),
                            restored_statistics_calls(),
                            large_object_calls(),
                            ledger_calls(),
                            partition_calls(),
                            expiry_calls(),
                            dblink_calls(),
                            wrapper_validator_calls(),
                            index_check_calls(),
                            inverted_index_calls(),
                            xml_mapping_calls()}) {
            for (const CatalogFunction& function : family)
                all.emplace(function.name, function.call);
        }
        return all;
    }();
    return instance;
}

}  // namespace

Result<Value> call_catalog_function(Backend& session, std::string_view name,
                                    const std::vector<Value>& arguments) {
    auto found = calls().find(name);
    if (found == calls().end()) return not_supported(fmt::format("the function {}", name));
    return std::visit([&](auto call) { return call(session, arguments); }, found->second);
}

}  // namespace aerolith
