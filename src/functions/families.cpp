#include "functions/families.h"

#include "functions/extension_points.h"

namespace aerolith {

Families all_families() {
    Families families;
    families.scalars = {
        integer_arithmetic_functions(),
        float_arithmetic_functions(),
        comparison_functions(),
        number_cast_functions(),
        text_cast_functions(),
        numeric_functions(),
        datetime_order_functions(),
        math_functions(),
        degrees_functions(),
        bytea_functions(),
        jsonb_functions(),
        json_path_functions(),
        json_query_functions(),
        json_assign_functions(),
        json_pair_functions(),
        json_record_functions(),
        sql_json_functions(),
        json_build_functions(),
        record_functions(),
        small_functions(),
        hash_partition_functions(),
        size_functions(),
        send_functions(),
        array_search_functions(),
        number_reader_functions(),
        json_text_functions(),
        datetime_format_functions(),
        datetime_reader_functions(),
        number_format_functions(),
        array_functions(),
        extract_functions(),
        datetime_arithmetic_functions(),
        datetime_construct_functions(),
        regex_functions(),
        regex_search_functions(),
        digest_functions(),
        encoding_functions(),
        conversion_functions(),
        inet_functions(),
        mac_functions(),
        money_functions(),
        xml_functions(),
        bit_string_functions(),
        point_functions(),
        box_functions(),
        circle_functions(),
        position_functions(),
        path_functions(),
        range_functions(),
        range_difference_functions(),
        advisory_lock_functions(),
        catalog_functions(),
        large_object_functions(),
        statistics_functions(),
        client_functions(),
        declared_size_functions(),
        enum_functions(),
        sample_functions(),
        session_functions(),
        cluster_functions(),
        text_functions(),
        like_functions(),
        collation_functions(),
        quote_functions(),
        concat_functions(),
        full_text_vector_functions(),
        full_text_query_functions(),
        full_text_rank_functions(),
        full_text_text_functions(),
        trigger_functions(),
        json_schema_functions(),
    };
    for (auto list : extension_functions()) families.scalars.push_back(list);
    families.aggregates = {
        sum_aggregates(),        json_aggregates(),        array_aggregates(),
        extreme_aggregates(),    ordered_set_aggregates(), regression_aggregates(),
        bit_string_aggregates(), range_aggregates(),
    };
    families.sets = {
        json_set_functions(),        json_path_set_functions(), json_record_set_functions(),
        json_text_set_functions(),   partition_set_functions(), option_set_functions(),
        catalog_row_set_functions(), client_set_functions(),    set_functions(),
        full_text_set_functions(),
    };
    return families;
}

}  // namespace aerolith
