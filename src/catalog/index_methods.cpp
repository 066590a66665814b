#include "catalog/index_methods.h"

#include <algorithm>

#include "common/assert.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

std::vector<IndexMethod>& index_methods() {
    static auto* const all = new std::vector<IndexMethod>;
    return *all;
}

const IndexMethod* find_index_method(std::string_view name) {
    const std::vector<IndexMethod>& all = index_methods();
    const auto found = std::ranges::find(all, name, &IndexMethod::name);
    return found == all.end() ? nullptr : &*found;
}

const IndexMethod& method_of(const IndexDescriptor& index) {
    const IndexMethod* method = find_index_method(index.method);
    ASSERT(method);
    return *method;
}

bool uses_zone_maps(const IndexDescriptor& index) {
    return index.method == "brin" && !index.predicate &&
           std::ranges::all_of(index.columns, [](const IndexColumn& column) {
               using namespace type_oid;
               constexpr Oid kTypes[] = {kInt2, kInt4,      kInt8,       kDate,
                                         kTime, kTimestamp, kTimestamptz};
               // A Bloom class is for values that are not correlated with the order of the rows.
               return column.number > 0 && !column.user_class &&
                      !column.operator_class.ends_with("_bloom_ops") &&
                      std::ranges::count(kTypes, base_type(column.type).oid) > 0;
           });
}

const IndexKind& kind_of(const IndexDescriptor& index) {
    using enum IndexColumn::Form;
    const IndexMethod& method = method_of(index);
    if (!index.columns.empty() && uses_zone_maps(index)) return *method.kind_for_zone_maps;
    const IndexColumn::Form form = index.columns.empty() ? kPlain : index.columns[0].form;
    return form == kTerms    ? *method.kind_for_terms
           : form == kOpaque ? *method.kind_for_opaque
                             : *method.kind;
}

}  // namespace aerolith
