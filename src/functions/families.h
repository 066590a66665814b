#pragma once

#include <span>

#include "functions/function.h"

namespace aerolith {

// Each family of built-in functions defines one list in its folder. all_families() collects the lists for the Registry.
std::span<const FunctionSpec> integer_arithmetic_functions();
std::span<const FunctionSpec> float_arithmetic_functions();
std::span<const FunctionSpec> comparison_functions();
std::span<const FunctionSpec> three_way_functions();
std::span<const FunctionSpec> in_range_functions();
std::span<const FunctionSpec> number_cast_functions();
std::span<const FunctionSpec> text_cast_functions();
std::span<const FunctionSpec> numeric_functions();
std::span<const FunctionSpec> text_functions();
std::span<const FunctionSpec> like_functions();
std::span<const FunctionSpec> quote_functions();
std::span<const FunctionSpec> concat_functions();
std::span<const FunctionSpec> full_text_vector_functions();
std::span<const FunctionSpec> full_text_query_functions();
std::span<const FunctionSpec> full_text_rank_functions();
std::span<const FunctionSpec> full_text_text_functions();
std::span<const SetFunctionSpec> full_text_set_functions();
std::span<const FunctionSpec> trigger_functions();
std::span<const FunctionSpec> json_schema_functions();
std::span<const FunctionSpec> document_functions();
std::span<const FunctionSpec> pipeline_functions();
std::span<const AggregateSpec> pipeline_aggregates();
std::span<const FunctionSpec> digest_functions();
std::span<const FunctionSpec> encoding_functions();
std::span<const FunctionSpec> conversion_functions();
std::span<const FunctionSpec> inet_functions();
std::span<const FunctionSpec> mac_functions();
std::span<const FunctionSpec> money_functions();
std::span<const FunctionSpec> bit_string_functions();
std::span<const FunctionSpec> point_functions();
std::span<const FunctionSpec> box_functions();
std::span<const FunctionSpec> circle_functions();
std::span<const FunctionSpec> position_functions();
std::span<const FunctionSpec> path_functions();
std::span<const FunctionSpec> range_functions();
std::span<const FunctionSpec> range_difference_functions();
std::span<const FunctionSpec> regex_functions();
std::span<const FunctionSpec> regex_search_functions();
std::span<const FunctionSpec> sample_functions();
std::span<const FunctionSpec> session_functions();
std::span<const FunctionSpec> extract_functions();
std::span<const FunctionSpec> datetime_arithmetic_functions();
std::span<const FunctionSpec> datetime_construct_functions();
std::span<const FunctionSpec> array_functions();
std::span<const FunctionSpec> statistics_functions();
std::span<const FunctionSpec> client_functions();
std::span<const FunctionSpec> declared_size_functions();
std::span<const FunctionSpec> enum_functions();
std::span<const SetFunctionSpec> client_set_functions();
std::span<const SetFunctionSpec> set_functions();
std::span<const AggregateSpec> array_aggregates();
std::span<const AggregateSpec> bit_string_aggregates();
std::span<const FunctionSpec> math_functions();
std::span<const FunctionSpec> degrees_functions();
std::span<const FunctionSpec> probability_functions();
std::span<const FunctionSpec> array_reorder_functions();
std::span<const FunctionSpec> binary_form_functions();
std::span<const FunctionSpec> identifier_functions();
std::span<const FunctionSpec> input_functions();
std::span<const FunctionSpec> unicode_functions();
std::span<const FunctionSpec> uuid_version_functions();
std::span<const FunctionSpec> bytea_functions();
std::span<const FunctionSpec> jsonb_functions();
std::span<const FunctionSpec> json_path_functions();
std::span<const FunctionSpec> json_query_functions();
std::span<const FunctionSpec> json_assign_functions();
std::span<const FunctionSpec> json_pair_functions();
std::span<const FunctionSpec> sql_json_functions();
std::span<const FunctionSpec> json_record_functions();
std::span<const FunctionSpec> json_build_functions();
std::span<const FunctionSpec> xml_functions();
std::span<const FunctionSpec> xml_constructor_functions();
std::span<const FunctionSpec> xpath_functions();
std::span<const AggregateSpec> xml_aggregates();
std::span<const SetFunctionSpec> xml_set_functions();
std::span<const AggregateSpec> hypothetical_set_aggregates();
std::span<const FunctionSpec> line_functions();
std::span<const FunctionSpec> type_hash_functions();
std::span<const FunctionSpec> transition_functions();
std::span<const FunctionSpec> regression_support_functions();
std::span<const FunctionSpec> view_lookup_functions();
std::span<const FunctionSpec> snapshot_functions();
std::span<const FunctionSpec> support_functions();
std::span<const FunctionSpec> system_information_functions();
std::span<const SetFunctionSpec> system_information_set_functions();
std::span<const FunctionSpec> record_functions();
std::span<const FunctionSpec> collation_functions();
std::span<const FunctionSpec> collated_search_functions();
std::span<const FunctionSpec> hash_partition_functions();
std::span<const FunctionSpec> small_functions();
std::span<const FunctionSpec> size_functions();
std::span<const FunctionSpec> masking_functions();
std::span<const FunctionSpec> type_io_functions();
std::span<const FunctionSpec> array_search_functions();
std::span<const FunctionSpec> number_reader_functions();
std::span<const AggregateSpec> range_aggregates();
std::span<const FunctionSpec> json_text_functions();
std::span<const SetFunctionSpec> json_text_set_functions();
std::span<const SetFunctionSpec> view_set_functions();
std::span<const SetFunctionSpec> snapshot_set_functions();
std::span<const SetFunctionSpec> input_set_functions();
std::span<const SetFunctionSpec> catalog_row_set_functions();
std::span<const FunctionSpec> datetime_format_functions();
std::span<const FunctionSpec> datetime_reader_functions();
std::span<const FunctionSpec> number_format_functions();
std::span<const SetFunctionSpec> json_set_functions();
std::span<const SetFunctionSpec> json_path_set_functions();
std::span<const SetFunctionSpec> json_record_set_functions();
std::span<const AggregateSpec> json_aggregates();
std::span<const AggregateSpec> sum_aggregates();
std::span<const AggregateSpec> approximate_aggregates();
std::span<const AggregateSpec> regression_aggregates();
std::span<const AggregateSpec> extreme_aggregates();
std::span<const AggregateSpec> ordered_set_aggregates();
std::span<const WindowSpec> window_functions();

/// The lists of all built-in functions, grouped by kind.
struct Families {
    std::vector<std::span<const FunctionSpec>> scalars;
    std::vector<std::span<const AggregateSpec>> aggregates;
    std::vector<std::span<const SetFunctionSpec>> sets;
};
Families all_families();
/// Returns the lists that the layers above add. It must not change after the first use of the Registry.
Families& added_families();

}  // namespace aerolith
