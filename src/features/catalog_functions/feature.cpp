#include "session/feature.h"

namespace aerolith {

std::span<const FunctionSpec> catalog_update_calls();
std::span<const FunctionSpec> change_stream_calls();
std::span<const FunctionSpec> comment_functions();
std::span<const FunctionSpec> cursor_calls();
std::span<const FunctionSpec> definition_functions();
std::span<const FunctionSpec> index_property_functions();
std::span<const FunctionSpec> inverted_index_calls();
std::span<const FunctionSpec> lookup_functions();
std::span<const FunctionSpec> node_functions();
std::span<const FunctionSpec> partition_calls();
std::span<const FunctionSpec> privilege_functions();
std::span<const FunctionSpec> privilege_tests();
std::span<const FunctionSpec> routine_definition_functions();
std::span<const FunctionSpec> sequence_functions();
std::span<const SetFunctionSpec> sequence_sets();
std::span<const FunctionSpec> signal_functions();
std::span<const FunctionSpec> system_information_calls();
std::span<const FunctionSpec> transaction_id_calls();
std::span<const FunctionSpec> visibility_functions();
std::span<const SetFunctionSpec> change_stream_sets();
std::span<const SetFunctionSpec> partition_sets();
std::span<const SetFunctionSpec> system_information_sets();

Feature catalog_functions_feature() {
    return {
        .functions = {catalog_update_calls(), change_stream_calls(), comment_functions(),
                      cursor_calls(), definition_functions(), index_property_functions(),
                      inverted_index_calls(), lookup_functions(), node_functions(),
                      partition_calls(), privilege_functions(), privilege_tests(),
                      routine_definition_functions(), sequence_functions(), signal_functions(),
                      system_information_calls(), transaction_id_calls(), visibility_functions()},
        .set_functions = {change_stream_sets(), partition_sets(), sequence_sets(),
                          system_information_sets()}};
}

}  // namespace aerolith
