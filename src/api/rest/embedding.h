#pragma once

#include "api/rest/query.h"
#include "api/schema/model.h"

namespace aerolith::api::rest {

/// The way from a table to an embedded resource. Exactly one of `relationship` and `function` is set.
struct Embedding {
    const schema::Table* target = nullptr;
    bool is_to_one = false;
    const schema::Relationship* relationship = nullptr;
    const schema::Function* function = nullptr;
};

/// Finds the relationship that `item` names, by its table, foreign key, column or function, and by its hint. `source`
/// is null for the result of a function that does not return rows of a table. Fails with PGRST200 or PGRST201.
Result<Embedding> find_embedding(const schema::Table* source, std::string_view source_name,
                                 const SelectItem& item, std::string_view profile);

}  // namespace aerolith::api::rest
