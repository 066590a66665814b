#pragma once

#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "functions/text/text_functions.h"

namespace aerolith {

/// Names of objects as a catalog has them, qualified where the search path would not find them. An
/// empty path qualifies every relation: the form that means the same in every session.
struct CatalogNames {
    const Catalog& catalog;
    std::vector<Oid> search_path;
    bool quotes_all = false;  // quote_all_identifiers

    std::string quoted(std::string_view name) const { return quoted_name(name, quotes_all); }
    /// Of a stored or system relation; empty: there is none.
    std::string relation(Oid oid) const;
    /// Without the schema, not quoted.
    std::string bare_relation(Oid oid) const;
    /// "numeric(8,2)[]", "s.mood"
    std::string type(Type type) const;
    /// Without its arguments.
    std::string routine(const FunctionDescriptor& function) const;
    /// Of a configuration or dictionary; `type`: see catalog/text_search.h.
    std::string text_search(Oid type, const ObjectHead& object) const;
    /// "+", "s.+"
    std::string operator_name(const OperatorSpec& op) const;
    /// "s.+(integer,text)"
    std::string operator_signature(const OperatorSpec& op) const;

  private:
    std::string in_schema(const ObjectHead& object, bool is_found) const;
    bool is_visible(Oid oid, std::string_view name) const;
};

}  // namespace aerolith
