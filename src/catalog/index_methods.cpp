#include "catalog/index_methods.h"

#include <algorithm>

#include "common/assert.h"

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

const IndexKind& kind_of(const IndexDescriptor& index) {
    using enum IndexColumn::Form;
    const IndexMethod& method = method_of(index);
    const IndexColumn::Form form = index.columns.empty() ? kPlain : index.columns[0].form;
    return form == kTerms    ? *method.kind_for_terms
           : form == kOpaque ? *method.kind_for_opaque
                             : *method.kind;
}

}  // namespace aerolith
