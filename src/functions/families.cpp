#include "functions/families.h"

namespace aerolith {

Families& added_families() {
    static auto* const added = new Families;
    return *added;
}

Families all_families() {
    Families families;
    families.scalars = {
        integer_arithmetic_functions(),
        float_arithmetic_functions(),
        comparison_functions(),
        three_way_functions(),
        in_range_functions(),
        number_cast_functions(),
        text_cast_functions(),
        numeric_functions(),
        math_functions(),
        degrees_functions(),
        probability_functions(),
        array_reorder_functions(),
        binary_form_functions(),
        identifier_functions(),
        input_functions(),
        unicode_functions(),
        uuid_version_functions(),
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
        masking_functions(),
        type_io_functions(),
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
        xml_constructor_functions(),
        xpath_functions(),
        bit_string_functions(),
        point_functions(),
        box_functions(),
        circle_functions(),
        position_functions(),
        path_functions(),
        line_functions(),
        type_hash_functions(),
        transition_functions(),
        regression_support_functions(),
        view_lookup_functions(),
        snapshot_functions(),
        support_functions(),
        system_information_functions(),
        range_functions(),
        range_difference_functions(),
        statistics_functions(),
        client_functions(),
        declared_size_functions(),
        enum_functions(),
        sample_functions(),
        session_functions(),
        text_functions(),
        like_functions(),
        collation_functions(),
        collated_search_functions(),
        quote_functions(),
        concat_functions(),
        full_text_vector_functions(),
        full_text_query_functions(),
        full_text_rank_functions(),
        full_text_text_functions(),
        trigger_functions(),
        json_schema_functions(),
        document_functions(),
    };

    families.aggregates = {
        sum_aggregates(),         json_aggregates(),
        array_aggregates(),       extreme_aggregates(),
        ordered_set_aggregates(), regression_aggregates(),
        bit_string_aggregates(),  range_aggregates(),
        xml_aggregates(),         hypothetical_set_aggregates(),
    };
    families.sets = {
        json_set_functions(),        json_path_set_functions(),
        json_record_set_functions(), json_text_set_functions(),
        option_set_functions(),      view_set_functions(),
        snapshot_set_functions(),    catalog_row_set_functions(),
        client_set_functions(),      set_functions(),
        full_text_set_functions(),   input_set_functions(),
        xml_set_functions(),         system_information_set_functions(),
    };
    std::ranges::copy(added_families().scalars, std::back_inserter(families.scalars));
    std::ranges::copy(added_families().sets, std::back_inserter(families.sets));
    return families;
}

}  // namespace aerolith
